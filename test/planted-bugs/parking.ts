import type { Mutant } from './search/mutant.ts';

const parking = 'packages/log/parking/parking.ts';

/** Planted bugs in parking, where no record may be lost or be overtaken by a later one of its key. */
export const parkingBugs: Mutant[] = [
  {
    name: 'parked-key-overtaken',
    description: 'later records of a parked key are handled as if nothing were parked',
    patches: [
      {
        file: 'packages/log/parking/memory/lot.ts',
        find: "if (!arrival.failure && !group.keys.has(arrival.key)) return 'free';",
        replace: "if (!arrival.failure) return 'free';",
      },
    ],
  },
  {
    name: 'position-before-parked',
    description: 'a record is parked only after its position may have been committed',
    patches: [
      {
        // The delay is longer than the interval at which a consumer commits its position.
        file: parking,
        find: 'const fate = await this.lot.park(group, { record, key, failure, at: this.#clock.now() });',
        replace:
          "const fate: string = 'parked';\n    this.#clock.after(300, () => void this.lot.park(group, { record, key, failure, at: this.#clock.now() }).catch(() => undefined));",
      },
    ],
  },
  {
    name: 'left-before-handled',
    description: 'a parked record leaves the parking lot before it is handled again',
    patches: [
      {
        file: 'packages/log/parking/redriver.ts',
        find: 'const failure = await parking.handleWithRetries(toLogRecord(parked), handle);',
        replace:
          'await lot.markHandled(group, id);\n    const failure = await parking.handleWithRetries(toLogRecord(parked), handle);',
      },
    ],
  },
  {
    name: 'rebuild-knows-no-lot',
    description: 'a rebuilt read model applies records that wait behind a parked one',
    patches: [
      {
        file: 'packages/core/views/rebuild/build.ts',
        find: '(await this.#listAside()).map(recordName)',
        replace: '(await this.#listAside()).slice(0, 1).map(recordName)',
      },
    ],
  },
];
