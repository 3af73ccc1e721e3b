# Three replicas of the shop. docs/guide/spring-boot.md shows how to create the Secret.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: {app.kubernetes.io/name: shop}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# The seed: its name resolves to the addresses of all replicas.
apiVersion: v1
kind: Service
metadata:
  name: shop-nodes
spec:
  clusterIP: None
  # A replica is ready when it is a member, and needs these addresses to become one.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: shop}
  ports:
    - {name: node, port: 7000}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  # A new replica serves, and has time to copy stored results, before an old one stops.
  minReadySeconds: 10
  strategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/name: shop}
  template:
    metadata:
      labels: {app.kubernetes.io/name: shop}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # 5 s of preStop, 30 s for open requests, execution.drain-timeout, 20 s to hand over stored
      # results, and 25 s to leave
      terminationGracePeriodSeconds: 90
      # The store keeps working if a lost machine had only one replica.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: shop}
          matchLabelKeys: [pod-template-hash]
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: shop
          image: shop
          env:
            - {name: SPRING_PROFILES_ACTIVE, value: replicas}
          ports:
            - {name: http, containerPort: 8080}
            - {name: node, containerPort: 7000}
            - {name: actors, containerPort: 7001}
          resources:
            requests: {cpu: 500m, memory: 768Mi}
            limits: {cpu: "2", memory: 768Mi}
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 4
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # Lets the Service stop sending requests before the web server stops accepting them.
            # Needs Kubernetes 1.30; with an earlier one, write {exec: {command: [sleep, "5"]}}.
            preStop: {sleep: {seconds: 5}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: certificate, mountPath: /etc/cusinart, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        # Mode 0440
        - {name: certificate, secret: {secretName: shop-certificate, defaultMode: 288}}
        - {name: tmp, emptyDir: {}}
