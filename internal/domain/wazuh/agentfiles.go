package wazuh

// ResponsesLog is where active responses report on an agent, as alerts name it. Root and Wazuh's own programs alone can
// write there (0660 wazuh:wazuh).
const ResponsesLog = "/var/ossec/logs/active-responses.log"
