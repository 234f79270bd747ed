# A stand-in with the names that our component relies on.
namespace: wazuh
resources: [objects.yaml]
