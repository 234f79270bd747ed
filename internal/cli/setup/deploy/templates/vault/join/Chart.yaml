# upgrade.sh renders this chart to join a release's lists with ours, since Helm replaces lists. It is never installed.
apiVersion: v2
name: join
version: 1.0.0
