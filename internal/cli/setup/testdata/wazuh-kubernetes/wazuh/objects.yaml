apiVersion: v1
kind: Namespace
metadata: {name: wazuh}
---
apiVersion: v1
kind: Service
metadata: {name: wazuh}
spec: {ports: [{port: 1514}]}
---
apiVersion: v1
kind: Service
metadata: {name: wazuh-workers}
spec: {ports: [{port: 1514}]}
---
apiVersion: v1
kind: Service
metadata: {name: wazuh-cluster}
spec: {ports: [{port: 1514}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: wazuh-manager-master}
spec:
  selector: {matchLabels: {app: wazuh-manager, node-type: master}}
  template:
    metadata: {labels: {app: wazuh-manager, node-type: master}}
    spec:
      containers: [{name: wazuh-manager, image: manager}]
  volumeClaimTemplates:
    - {metadata: {name: wazuh-manager-master}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: wazuh-manager-worker}
spec:
  selector: {matchLabels: {app: wazuh-manager, node-type: worker}}
  template:
    metadata: {labels: {app: wazuh-manager, node-type: worker}}
    spec:
      containers: [{name: wazuh-manager, image: manager}]
  volumeClaimTemplates:
    - {metadata: {name: wazuh-manager-worker}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
