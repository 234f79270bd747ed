# A stand-in with the names that our override relies on.
services:
  wazuh.master: {image: manager, volumes: ["master-wazuh-logs:/var/ossec/logs", "master-wazuh-queue:/var/ossec/queue"]}
  wazuh.worker: {image: manager, volumes: ["worker-wazuh-logs:/var/ossec/logs", "worker-wazuh-queue:/var/ossec/queue"]}
volumes: {master-wazuh-logs: {}, master-wazuh-queue: {}, worker-wazuh-logs: {}, worker-wazuh-queue: {}}
