# The store that the workers' daemons share: one PostgreSQL, without a standby and without backups.
apiVersion: v1
kind: Service
metadata: {name: custom-vault-db, namespace: wazuh}
spec:
  clusterIP: None
  selector: {app: custom-vault-db}
  ports:
    - {name: postgres, port: 5432}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: custom-vault-db, namespace: wazuh}
spec:
  podSelector: {matchLabels: {app: custom-vault-db}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {app: wazuh-manager, node-type: worker}}
      ports:
        - {port: 5432}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: custom-vault-db, namespace: wazuh}
spec:
  serviceName: custom-vault-db
  selector: {matchLabels: {app: custom-vault-db}}
  template:
    metadata: {labels: {app: custom-vault-db}}
    spec:
      automountServiceAccountToken: false
      securityContext: {fsGroup: 999, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: postgres
          image: postgres:17
          args: [postgres, -c, ssl=on, -c, ssl_cert_file=/etc/custom-vault-db/tls.crt, -c, ssl_key_file=/etc/custom-vault-db/tls.key,
            -c, hba_file=/etc/custom-vault-db/pg_hba.conf]
          env:
            - {name: POSTGRES_USER, value: custom_vault}
            - {name: POSTGRES_PASSWORD_FILE, value: /etc/custom-vault-db/password}
            - {name: PGDATA, value: /var/lib/postgresql/data/17}
          ports:
            - {name: postgres, containerPort: 5432}
          readinessProbe: {exec: {command: [pg_isready, -h, 127.0.0.1, -U, custom_vault]}, periodSeconds: 5, timeoutSeconds: 5}
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            runAsNonRoot: true
            runAsUser: 999
            runAsGroup: 999
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
          volumeMounts:
            - {name: data, mountPath: /var/lib/postgresql/data}
            - {name: secrets, mountPath: /etc/custom-vault-db, readOnly: true}
            - {name: run, mountPath: /var/run/postgresql}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: secrets, secret: {secretName: custom-vault-db, defaultMode: 288}} # 0440
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: wazuh-storage
        # For store.max_size (4 GiB), an inbox of 4 GiB for each of two workers, the write-ahead log, and dead rows.
        resources: {requests: {storage: {{.ClaimSize -}} }}
