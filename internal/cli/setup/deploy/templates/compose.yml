# custom-vault beside wazuh-docker. Paths begin at the folder of Wazuh's docker-compose.yml:
#   docker compose -f docker-compose.yml -f {{.Folder}}/compose.yml up -d
services:
{{- range .Managers}}
  {{.Service}}:
    volumes:
      - ./{{$.Folder}}/decoders:/custom-vault/decoders:ro
      - ./{{$.Folder}}/rules:/custom-vault/rules:ro
      - ./{{$.Folder}}/install-rules.sh:/entrypoint-scripts/custom-vault.sh:ro

  {{.Sidecar}}:
    image: "{{$.Image}}"
    hostname: {{.Sidecar}}
    restart: always
    depends_on: [{{.Service}}{{if $.OwnDatabase}}, custom-vault-db{{end}}]
    user: "65532:999"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 1g
    tmpfs:
      - /tmp:mode=1777,size=256m
      - /run/custom-vault:mode=0700,uid=65532,gid=999,size=1m
{{- if $.ConsoleURL}}
    ports: ["{{$.PublishedPort .}}:8443"] # the console
{{- end}}
    healthcheck: {test: [CMD, /usr/bin/enrich, status], interval: 1m, timeout: 20s, start_period: 2m}
    volumes:
      - ./{{$.Folder}}/config:/etc/custom-vault:ro
      - ./{{$.Folder}}/secrets:/run/secrets:ro
      - ./{{$.Folder}}/rules:/var/ossec/etc/rules:ro
      - {{.Sidecar}}-state:/var/lib/custom-vault
      # Whole volumes, since Wazuh fills only an empty one at its first start. A socket takes events on a read-only mount, too.
      - {{.Logs}}:/var/ossec/logs:ro,nocopy
      - {{.Queue}}:/var/ossec/queue:ro,nocopy
{{end}}
{{- if .OwnDatabase}}
  custom-vault-db:
    image: postgres:17
    restart: always
    user: "999:999"
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    command: [postgres, -c, ssl=on, -c, ssl_cert_file=/run/secrets/tls.crt, -c, ssl_key_file=/run/secrets/tls.key, -c, hba_file=/run/secrets/pg_hba.conf]
    environment: {POSTGRES_USER: custom_vault, POSTGRES_PASSWORD_FILE: /run/secrets/password}
    tmpfs: ["/tmp:mode=1777", "/var/run/postgresql:mode=1777"]
    volumes:
      - ./{{.Folder}}/database:/run/secrets:ro
      - custom-vault-db:/var/lib/postgresql/data
{{end}}
volumes:
{{- range .Managers}}
  {{.Sidecar}}-state:
{{- end}}
{{- if .OwnDatabase}}
  custom-vault-db:
{{- end}}
