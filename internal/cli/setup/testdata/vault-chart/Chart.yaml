# A small stand-in for the chart of HashiCorp, with the values that the tests look at.
apiVersion: v2
name: vault
version: 0.1.0
