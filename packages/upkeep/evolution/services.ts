import { abandonService } from '@tradewind/core/parts/stored-names.ts';
import type { Finding } from './finding.ts';
import type { Releases } from './parties.ts';
import type { ServiceRecord } from './record.ts';

interface Services extends Releases {
  /** The recorded services that the system no longer has, and those of them whose data it gives up. */
  removed: string[];
  abandoned: readonly string[];
}

/** Judges the recorded services that are no longer declared. */
export function judgeServices({ current, recorded, removed, abandoned }: Services): Finding[] {
  const isIn = (records: ServiceRecord[], { service }: ServiceRecord) =>
    records.some((each) => each.service === service);
  const added = current.filter((each) => !isIn(recorded, each));
  return recorded
    .filter((each) => !isIn(current, each))
    .flatMap((before): Finding[] => {
      const { service } = before;
      const isRemoved = removed.includes(service);
      const common = { message: service, services: [service] };
      if (isRemoved && abandoned.includes(service))
        return [
          {
            ...common,
            level: 'safe',
            code: 'abandoned',
            detail: 'The service is gone, and its data is given up.',
            services: [],
          },
        ];
      const giveUp = `If nobody needs the data, ${isRemoved ? `say so: ${abandonService(service)}` : 'delete its record'}.`;
      const heir = added.find((each) => isHeir(before, each, isRemoved));
      if (heir) {
        const detail = `The service seems to be ${heir.service} now, which would begin with an empty database, topic and queues.`;
        const cure = `A service cannot be renamed: keep contract('${service}', …). ${giveUp}`;
        return [{ ...common, level: 'break', code: 'service-renamed', detail, cure }];
      }
      if (!isRemoved || namesIn(before).length === 0) return [];
      const detail = 'The service is gone, and nothing would read its data.';
      return [{ ...common, level: 'break', code: 'service-gone', detail, cure: `Keep it. ${giveUp}` }];
    });
}

/**
 * Whether a new service seems to be a recorded one. A check of one service's file does not see whether the recorded
 * service is gone, so the new one must then have all of its names.
 */
function isHeir(before: ServiceRecord, after: ServiceRecord, isRemoved: boolean): boolean {
  const names = namesIn(before);
  const kept = names.filter((name) => namesIn(after).includes(name));
  return kept.length > 0 && (isRemoved || kept.length === names.length);
}

/** Lists the names of a service's own messages and parts. */
function namesIn({ service, messages, parts = [] }: ServiceRecord): string[] {
  return [...messages.filter(({ owner }) => owner === service), ...parts].map(({ kind, name }) => `${kind} ${name}`);
}
