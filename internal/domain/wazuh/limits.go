package wazuh

// MaxMessage is the longest datagram that analysisd receives whole, in bytes. It cuts longer ones without a word
// (os_net.c:522-536).
const MaxMessage = 65535
