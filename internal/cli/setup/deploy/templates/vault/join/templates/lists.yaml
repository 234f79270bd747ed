{{- $site := .Values.server }}
{{- $ours := (fromYaml .Values.customVault.values).server }}
{{- if eq (toString .Values.global.tlsDisable) "true" }}
{{- fail "this Vault has no TLS (global.tlsDisable). Enable it in your own values first: values-tls.yaml is an example" }}
{{- end }}
{{- $replicas := ternary (int $site.ha.replicas) 1 (eq (toString $site.ha.enabled) "true") }}
{{- if ne $replicas (int .Values.customVault.replicas) }}
{{- fail (printf "this Vault has %d replicas: run enrich setup again with --vault-replicas %d, and take its config.yml.new" $replicas $replicas) }}
{{- end }}
{{- $joined := dict }}

{{- /* Entries with one of our names are from an earlier run. */}}
{{- range $key := list "volumes" "volumeMounts" "extraContainers" }}
{{- $names := list }}
{{- range get $ours $key }}{{ $names = append $names .name }}{{ end }}
{{- $kept := list }}
{{- range get $site $key | default list }}{{ if not (has .name $names) }}{{ $kept = append $kept . }}{{ end }}{{ end }}
{{- $_ := set $joined $key (concat $kept (get $ours $key)) }}
{{- end }}

{{- $args := $site.extraArgs | default "" | replace $ours.extraArgs "" | trim }}
{{- if contains "-log-file" $args }}
{{- fail "server.extraArgs has its own -log-file, and the Wazuh agent reads /vault/audit/vault.log: remove yours first" }}
{{- end }}
{{- $_ := set $joined "extraArgs" (printf "%s %s" $args $ours.extraArgs | trim) }}

{{- if contains "/vault/custom-vault/rotate.sh" (join " " ($site.postStart | default list)) }}
{{- $_ := set $joined "postStart" $site.postStart }}
{{- else if $site.postStart }}
{{- $_ := set $joined "postStart" (concat (list "/bin/sh" "-c" (printf "%s exec \"$@\"" (last $ours.postStart)) "sh") $site.postStart) }}
{{- end }}
{{ toYaml (dict "server" $joined) }}
