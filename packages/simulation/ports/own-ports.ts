import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import type { Port } from '@tradewind/core/parts/part.ts';
import { storedNameOf } from '@tradewind/core/parts/stored-names.ts';
import { closeAdapter, simulateOwnPorts } from '@tradewind/core/services/runtime/own-ports.ts';
import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { viewStore } from '@tradewind/core/views/store/declared-port.ts';
import type { Misbehaviour } from '../faults/provider-faults.ts';
import type { Version } from '../plan/plan.ts';
import { databaseOf, leadsOutside } from '../plan/targets.ts';
import { createPortCaller } from '../runtime/port-call.ts';
import { portOperation } from '../runtime/port-operation.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { Simulation } from '../runtime/simulation.ts';
import { firstLineOf, formatValue, shorten } from '../story/format.ts';
import { intercept, type MethodCall } from './intercept.ts';
import { withoutSignals } from './without-signals.ts';

/**
 * Creates the simulated adapters of a service's own ports, without faults. Services that use the same external port
 * share its state.
 */
export function plainAdapters(
  simulation: Simulation,
  declared: DeclaredService,
  runtime: ServiceRuntime,
  version?: Version,
): Map<Port, unknown> {
  const { durable: memory, plan } = simulation;
  const durable = memory.of(declared.name).ports;
  const keyOf = (port: Port) => findTwin(simulation, port, version) ?? port;
  for (const port of declared.ports.filter(({ database }) => database === undefined).map(keyOf)) {
    const other = Object.keys(plan.replicas)
      .map((name) => memory.of(name).ports)
      .find((kept) => kept.has(port));
    if (other) durable.set(port, other.get(port));
  }
  return simulateOwnPorts(declared, {
    runtime,
    settings: simulation.settingsOf(declared.name, version),
    durable,
    keyOf,
    deliverOf: (port) => simulation.providers?.deliverAs(port.name),
  });
}

/** During a release, both versions of a port keep their state under the one that the run ends with. */
function findTwin(simulation: Simulation, port: Port, version: Version | undefined): Port | undefined {
  if (!version) return undefined;
  return simulation
    .systemOf(version)
    .services.flatMap(({ name, ports }) => (ports.includes(port) && simulation.declarationOf(name)?.ports) || [])
    .find((each) => storedNameOf(each) === storedNameOf(port));
}

/** Creates a process's adapters for its service's own ports. Faults can delay or fail their calls. */
export function ownAdapters(
  simulation: Simulation,
  process: SimulatedProcess,
  declared: DeclaredService,
  runtime: ServiceRuntime,
): Map<Port, unknown> {
  const adapters = plainAdapters(simulation, declared, runtime, process.version);
  for (const [port, adapter] of adapters) {
    const own = simulation.driven?.adapt?.(port, adapter, process);
    // A graceful stop closes the adapters. A crash closes only those that the driver wraps, as their server would
    // notice the lost connection.
    process.atEnd(() => void ((own ?? process.hasStopped) && closeAdapter(adapter).catch(() => undefined)));
    adapters.set(port, own ?? intercept(adapter, createInterceptor(simulation, process, declared, port)));
  }
  return adapters;
}

/**
 * Turns each call of a method that returns a `Promise` into a port call that faults can hit. Other methods are left
 * alone.
 */
function createInterceptor(
  { trace, promising, driven, currentCall, activeFaults }: Simulation,
  process: SimulatedProcess,
  { name: service, needs }: DeclaredService,
  port: Port,
): (call: MethodCall) => unknown {
  const callPort = createPortCaller(process);
  const target = leadsOutside(port) ? (`port:${port.name}` as const) : databaseOf(service, needs.store);
  const isTold = trace.moments !== undefined && port !== viewStore;
  const check = () => void (port !== viewStore && driven?.checkAlways?.());
  return ({ method, args, isAsync, invoke }) => {
    if (method === 'close') return invoke();
    const operation = portOperation(target, method, port.errors);
    const given = isTold ? shorten(args.map((each) => formatValue(each)).join(', '), 120) : '';
    const tell = (given: string, result: Promise<unknown>): Promise<unknown> => {
      const say = (text: string) =>
        trace.tell(() => ({
          kind: 'call',
          service,
          version: process.version,
          port: port.name,
          method,
          args: given,
          result: text,
        }));
      if (driven?.checkAlways) result.then(check, check);
      if (isTold)
        result.then(
          (value) => say(value === undefined ? '' : `→ ${formatValue(value, 60)}`),
          (error: unknown) => say(`throws: ${shorten(firstLineOf(error), 80)}`),
        );
      return result;
    };
    const name = `${port.name}.${method}`;
    if (isAsync || promising.has(name)) {
      const madeFor = currentCall.value;
      const misbehaviour = madeFor && activeFaults.providers.meet({ operation, process, madeFor });
      return callPort(operation, () => tell(given, perform({ args, invoke }, misbehaviour)));
    }
    const result = invoke();
    if (!(result instanceof Promise)) return (check(), result);
    // Only this first call reveals that the method returns a promise. It has taken effect, so it cannot be refused.
    promising.add(name);
    tell(given, result).catch(() => undefined);
    return callPort({ ...operation, refusedError: operation.unknownOutcomeError }, () => result);
  };
}

/** Lets an adapter do its work, unless a fault of its provider keeps it from that or delays it. */
function perform({ args, invoke }: Pick<MethodCall, 'args' | 'invoke'>, misbehaviour?: Misbehaviour): Promise<unknown> {
  if (!misbehaviour) return toPromise(invoke);
  if (misbehaviour.type === 'fails') return Promise.reject(misbehaviour.error);
  return misbehaviour.until.then(() => invoke(withoutSignals(args)));
}

function toPromise(invoke: () => unknown): Promise<unknown> {
  try {
    return Promise.resolve(invoke());
  } catch (error) {
    return Promise.reject(error);
  }
}
