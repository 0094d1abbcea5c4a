# A hub with its volume, and an ingress for devices. docs/guide/kubernetes.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: defradb-hub
spec:
  selector: {app.kubernetes.io/name: defradb-hub}
  ports:
    - {name: http, port: 9181, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: defradb-hub
spec:
  serviceName: defradb-hub
  replicas: 1 # a second hub is a second StatefulSet with its own address
  selector:
    matchLabels: {app.kubernetes.io/name: defradb-hub}
  template:
    metadata:
      labels: {app.kubernetes.io/name: defradb-hub}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: defradb
          image: registry.example/defradb:0.5.0
          args: [start, --peers-on-api, --no-mdns]
          env:
            - name: DEFRA_KEYRING_SECRET
              valueFrom:
                secretKeyRef: {name: defradb-hub, key: keyring-secret}
            - name: DEFRA_ADMIN_KEY # other pods need a login; connect.yaml uses this key
              valueFrom:
                secretKeyRef: {name: defradb-hub, key: admin-key}
          ports:
            - {name: http, containerPort: 9181}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          startupProbe:
            httpGet: &health {path: "/health-check?allow_full_disk=true", port: http}
            periodSeconds: 5
            failureThreshold: 120
          readinessProbe: {httpGet: *health, timeoutSeconds: 5}
          livenessProbe: {httpGet: *health, timeoutSeconds: 5, failureThreshold: 6}
          volumeMounts:
            - {name: data, mountPath: /var/lib/defradb}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
---
# Only the root path is public. Peers connect there, and the HTTP API stays inside the cluster.
# docs/guide/kubernetes.md has the further settings for the controllers of AWS and Google.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: defradb-hub
  annotations: {nginx.org/websocket-services: defradb-hub} # for F5's NGINX controller
spec:
  ingressClassName: nginx # the class of your controller
  tls:
    - {hosts: [hub.example.org], secretName: defradb-hub-tls}
  rules:
    - host: hub.example.org
      http:
        paths:
          - path: /
            pathType: Exact
            backend:
              service: {name: defradb-hub, port: {name: http}}
