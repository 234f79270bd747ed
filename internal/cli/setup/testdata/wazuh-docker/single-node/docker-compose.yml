# A stand-in with the names that our override relies on.
services:
  wazuh.manager: {image: manager, volumes: ["wazuh_logs:/var/ossec/logs", "wazuh_queue:/var/ossec/queue"]}
volumes: {wazuh_logs: {}, wazuh_queue: {}}
