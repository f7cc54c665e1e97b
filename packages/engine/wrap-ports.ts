import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { takesOwnSteps } from '@tradewind/declaration/access.ts';
import type { CreatedPart } from '@tradewind/declaration/part.ts';
import type { ServicePorts, SettingValues } from '@tradewind/declaration/runtime/service-ports.ts';
import { hasOwnQueue, type DeclaredService } from '@tradewind/declaration/service.ts';
import type { EventStore } from '@tradewind/event-store/port.ts';
import { createPersonalData } from '@tradewind/privacy/personal-data.ts';
import { attributePorts } from './attribution.ts';
import { keepOwnCommands } from './commands/own-commands.ts';
import { keepFailures } from './dead-letters/failures.ts';
import { makePausable } from './pausable-service.ts';
import { withHistory } from './retention/history-client.ts';
import { hideDeleted, openGate, stopDeleted } from './tenants/gated-ports.ts';
import type { TenantGate } from './tenants/gate.ts';

/**
 * Puts on every wrapper that stands between a part and the adapter of the event store, from the inside out. So a part's
 * `append` passes 4, 3, 2 and 1. The first three also wrap the log and the work queue.
 */
export function wrapPorts(
  declared: DeclaredService,
  given: ServicePorts,
  runtime: ServiceRuntime,
  settings: SettingValues,
) {
  const { contract, personal: messages } = declared;

  // The gate lies on both sides of the continuity check, which must not miss a deleted tenant's records in the store.
  const { gate, ports: hiding } = openGate(declared.tenants, given, runtime);

  // 1. The continuity check holds a call back, or refuses it, while the database may have been restored from a backup.
  const { ports: checked, pausable } = makePausable(declared, hiding, runtime, settings['ON_LOG_MISMATCH'] === 'serve');

  // A pod's worker gets a kept command here, so that it is attributed and sealed as one from its queue is.
  const keepsCommands = given.sharedCommits?.scope === 'service' && takesOwnSteps(declared);
  const own = keepsCommands ? keepOwnCommands(checked, runtime) : checked;
  const keeping = stopDeleted(own, gate);

  // 2. Attribution names the principal in each new event and command.
  // Failures are kept beneath the sealing, which takes personal values out of their errors.
  const queues = declared.needs.handles.filter(hasOwnQueue).map(({ queue }) => queue);
  const attributed = attributePorts(
    keepFailures(withGatedHistory(declared, keeping, gate, runtime), queues, runtime, gate),
  );

  // 3. Sealing encrypts personal fields on their way out, and decrypts them on their way in, if the service has any.
  const sealing = messages && createPersonalData({ contract, messages, ports: attributed, runtime, settings });
  const sealed = { ...attributed, ...sealing?.ports };

  // 4. The `aroundAppend` of a hand-written part adds writes to the same commit.
  const hooked = sealed.store && withHooks(sealed.store);

  return {
    gate,
    pausable,
    sealing,
    /** The relay, pruning and the feed move what is stored as it is, so their ports have only the first wrapper. */
    ofRuntime: checked,
    ofParts: { ...sealed, store: hooked?.store },
    /** Completes the fourth wrapper. The parts get their store before their hooks exist. */
    addHooksOf: (part: CreatedPart) => hooked?.add(part),
  };
}

/** The events that a rebuild reads from a store, since the log has dropped them, must pass the gate too. */
function withGatedHistory(
  declared: DeclaredService,
  given: ServicePorts,
  gate: TenantGate | undefined,
  { clock }: ServiceRuntime,
) {
  const ports = withHistory(declared, given, clock);
  return gate && declared.retention && ports.log ? { ...ports, log: hideDeleted(ports.log, gate) } : ports;
}

function withHooks(inner: EventStore) {
  let append: EventStore['append'] = (writes, effects) => inner.append(writes, effects);
  const store: EventStore = { ...inner, append: (writes, effects) => append(writes, effects) };
  return { store, add: (part: CreatedPart) => void (append = part.aroundAppend?.(append) ?? append) };
}
