import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { DeliverWebhook, OpenContext, Part, Port } from '../../parts/part.ts';
import { isPort } from '../../parts/port.ts';
import type { DeclaredService } from '../service.ts';
import type { SettingValues } from './service-ports.ts';

/**
 * Opens the real adapters of a service's own ports, each after those that it uses.
 * @param open calls `port.open` with the context that the topology provides, and arranges for the adapter's closing.
 */
export async function openOwnPorts(
  { ports }: DeclaredService,
  settings: SettingValues,
  open: (port: Port, use: OpenContext['use']) => Promise<unknown>,
): Promise<Map<Port, unknown>> {
  const adapters = new Map<Port, unknown>();
  for (const port of ports) adapters.set(port, await open(port, createUse(adapters, settings)));
  return adapters;
}

interface SimulatedPortsOptions {
  runtime: ServiceRuntime;
  settings: SettingValues;
  /** The state of each port, which the processes of the service share. */
  durable: Map<Port, unknown>;
  /** Returns the port under which a port's state is kept, if that is another. */
  keyOf?(port: Port): Port;
  /** Returns the function by which a port sends webhooks. Only a simulation has a gateway for them. */
  deliverOf?(port: Port): DeliverWebhook | undefined;
}

/** Makes the simulated adapters of a service's own ports. */
export function simulateOwnPorts(
  { ports }: DeclaredService,
  { runtime, settings, durable, keyOf = (port) => port, deliverOf }: SimulatedPortsOptions,
): Map<Port, unknown> {
  const adapters = new Map<Port, unknown>();
  for (const port of ports) {
    const key = keyOf(port);
    const keep = <State>(create: () => State): State => {
      if (!durable.has(key)) durable.set(key, create());
      return durable.get(key) as State;
    };
    adapters.set(
      port,
      port.simulate({ runtime, durable: keep, use: createUse(adapters, settings), deliver: deliverOf?.(port) }),
    );
  }
  return adapters;
}

/** Calls an adapter's `close` method, if it has one. */
export async function closeAdapter(adapter: unknown): Promise<void> {
  await (adapter as { close?(): unknown } | undefined)?.close?.();
}

function createUse(adapters: Map<Port, unknown>, settings: SettingValues): OpenContext['use'] {
  return <Value>(part: Part<Value>) => (isPort(part) ? adapters.get(part) : settings) as Value;
}
