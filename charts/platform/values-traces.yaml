# Shows traces in the console: the services send their traces to this chart's collector.
global: { traces: { enabled: true } }
