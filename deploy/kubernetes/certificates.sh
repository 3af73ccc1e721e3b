#!/usr/bin/env bash
# Issues or renews the certificates of the pods and prints them as a Secret.
# Usage: certificates.sh CA_DIRECTORY [PODS [NAMESPACE]] | kubectl apply -f -
# CUSINART names the command if it is not on the PATH.
set -euo pipefail

ca=${1:?usage: certificates.sh CA_DIRECTORY [PODS [NAMESPACE]]}
pods=${2:-10}
namespace=${3:-cusinart}
cusinart=${CUSINART:-cusinart}

if [[ ! $pods =~ ^([1-9][0-9]?|100)$ ]]; then
  echo "certificates.sh: PODS must be 1 to 100 but is [$pods]" >&2
  exit 2
fi

# Nothing is printed before all certificates exist: half a Secret must not replace a whole one.
[[ -f $ca/authority-key.pem ]] || "$cusinart" ca init --dir "$ca" >&2
for ((i = 0; i < pods; i++)); do
  "$cusinart" ca issue "cusinart-$i" --dir "$ca" --force --role node --role deploy \
    --host "cusinart-$i.cusinart.$namespace.svc.cluster.local" >&2
done

entry() { # KEY FILE
  echo "  $1: $(base64 <"$2" | tr -d '\n')"
}

cat <<END
apiVersion: v1
kind: Secret
metadata:
  name: cusinart-certificates
  namespace: $namespace
data:
END
entry ca.crt "$ca/cusinart-0/authority.pem"
for ((i = 0; i < pods; i++)); do
  entry "cusinart-$i.crt" "$ca/cusinart-$i/certificate.pem"
  entry "cusinart-$i.key" "$ca/cusinart-$i/key.pem"
done
