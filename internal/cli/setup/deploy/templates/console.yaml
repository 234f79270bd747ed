# The console's backends, for your load balancer or ingress controller: HTTPS, with a health check of /healthz.
# Only the leader listens, so the Service has no address that would spread connections over all workers.
apiVersion: v1
kind: Service
metadata: {name: custom-vault-console, namespace: wazuh}
spec:
  clusterIP: None
  selector: {app: wazuh-manager, node-type: worker}
  ports:
    - {name: https, port: 8443, targetPort: cv-console, appProtocol: https}
