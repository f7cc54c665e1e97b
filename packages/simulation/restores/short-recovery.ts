import type { SystemReport } from '@tradewind/upkeep/recovery/system/report.ts';
import type { Simulation } from '../runtime/simulation.ts';

/** Checks that the recovery from a mere restore has disturbed no other service. */
export function checkHolds({ restores, breaches }: Simulation, { extent, held }: SystemReport): void {
  if (restores.struck.some(({ kind }) => kind !== 'database-restored')) return;
  const restored = restores.struck.flatMap((each) => (each.kind === 'database-restored' ? each.services : []));
  const others = extent === 'full' ? ['all services'] : held.filter((service) => !restored.includes(service));
  for (const subject of others)
    breaches.push({
      invariant: 'only-the-restored-is-held',
      subject,
      detail: `only ${restored.join(', ')} was restored`,
    });
}

/** Checks the dry run of a full recovery that has followed a short one. */
export function checkRest({ breaches }: Simulation, full: SystemReport | undefined): void {
  const { databases = [], topics = [], sagas = [] } = full ?? {};
  const left = [
    ...databases.filter(({ recovered }) => recovered.events > 0).map(({ service }) => service),
    ...topics.map(({ topic }) => topic),
    ...sagas.filter(({ action }) => action === 'compensated').map(({ id }) => id),
  ];
  for (const subject of left)
    breaches.push({ invariant: 'a-short-recovery-is-enough', subject, detail: 'it still needs a repair' });
}
