import { Gauge, type Registry } from 'prom-client';

/**
 * Registers a gauge that shows whether this process takes requests. Of several gateways that share a port, only one
 * does.
 */
export function registerActivity(registry: Registry, isActive: () => boolean): void {
  new Gauge({
    name: 'service_active',
    help: 'Whether this process takes requests: 1, or 0 while it starts, stands by or drains.',
    registers: [registry],
    collect() {
      this.set(isActive() ? 1 : 0);
    },
  });
}
