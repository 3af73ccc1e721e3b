apiVersion: v1
kind: Service
metadata:
  name: cusinart
spec:
  clusterIP: None
  # A node is ready when it is a member, and needs the others' names to become one.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: cusinart}
  ports:
    - {name: node, port: 7000}
    - {name: actors, port: 7001}
    - {name: http, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cusinart
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: cusinart}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cusinart
spec:
  serviceName: cusinart
  # No replicas: applying again must not undo scaling. After the first apply, run
  #   kubectl -n cusinart scale statefulset cusinart --replicas 3
  # After all pods were stopped, the first one waits for the members that it remembers.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: cusinart}
  template:
    metadata:
      labels: {app.kubernetes.io/name: cusinart}
    spec:
      serviceAccountName: cusinart
      enableServiceLinks: false
      # execution.drain-timeout plus 25 s
      terminationGracePeriodSeconds: 35
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: cusinart}
      initContainers:
        # Selects this pod's certificate by links, so that a renewed one is used without a restart.
        - name: prepare
          image: cusinart
          command:
            - bash
            - -ec
            - |
              ln -sf "/etc/cusinart/certificates/$POD_NAME.crt" /etc/cusinart/tls/tls.crt
              ln -sf "/etc/cusinart/certificates/$POD_NAME.key" /etc/cusinart/tls/tls.key
              ln -sf /etc/cusinart/certificates/ca.crt /etc/cusinart/tls/ca.crt
              mkdir -p /var/lib/cusinart/data
              chmod 700 /var/lib/cusinart/data
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
          # A ResourceQuota requires these of every container. They do not raise those of the pod.
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {cpu: 500m, memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cusinart}
            - {name: tls, mountPath: /etc/cusinart/tls}
      containers:
        - name: node
          image: cusinart
          args: [node, --name, $(POD_NAME), --config, /etc/cusinart/config/cluster.toml]
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: CUSINART_OPTS
              value: >-
                -Dcusinart.node.host=$(POD_NAME).cusinart.$(POD_NAMESPACE).svc.cluster.local
                -Djava.security.properties=/etc/cusinart/config/java.security
          ports:
            - {name: node, containerPort: 7000}
            - {name: actors, containerPort: 7001}
            - {name: http, containerPort: 8080}
          # The limit of processors is the size of the cpu pool, by which the cluster is scaled.
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {cpu: "2", memory: 1Gi}
          startupProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 2
            failureThreshold: 45
          # Restarts a node after 25 s of silence, without waiting for a drain.
          livenessProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 5
            timeoutSeconds: 4
            failureThreshold: 6
            terminationGracePeriodSeconds: 1
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cusinart}
            - {name: config, mountPath: /etc/cusinart/config, readOnly: true}
            - {name: certificates, mountPath: /etc/cusinart/certificates, readOnly: true}
            - {name: tls, mountPath: /etc/cusinart/tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: config, configMap: {name: cusinart-config}}
        # Mode 0440
        - {name: certificates, secret: {secretName: cusinart-certificates, defaultMode: 288}}
        - {name: tls, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 5Gi}
