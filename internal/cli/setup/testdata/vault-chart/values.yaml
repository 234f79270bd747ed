global: {tlsDisable: true}
server:
  image: {repository: hashicorp/vault, tag: "2.0.1"}
  ha: {enabled: false, replicas: 3, raft: {config: 'storage "file" {}'}}
  auditStorage: {enabled: false}
  extraArgs: ""
  postStart: []
