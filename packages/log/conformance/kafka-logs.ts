import { systemClock } from '@tradewind/chassis/system/clock.ts';
import { systemRandom } from '@tradewind/chassis/system/random.ts';
import { openKafkaLog, type KafkaLogOptions } from '../kafka/log.ts';
import type { Log } from '../port.ts';

/** The logs that tests of a file open, so that they can be closed together. */
export class KafkaLogs {
  readonly #defaults: () => Partial<KafkaLogOptions>;
  #opened: Log[] = [];

  /** @param defaults called each time a log is opened, since the broker may start after this constructor has run. */
  constructor(defaults: () => Partial<KafkaLogOptions>) {
    this.#defaults = defaults;
  }

  async open(options: Partial<KafkaLogOptions> = {}): Promise<Log> {
    const ports = { clock: systemClock, random: systemRandom };
    const log = await openKafkaLog({ brokers: [], clientId: 'test', ...ports, ...this.#defaults(), ...options });
    this.#opened.push(log);
    return log;
  }

  async close(): Promise<void> {
    const opened = this.#opened;
    this.#opened = [];
    await Promise.all(opened.map((log) => log.close()));
  }
}
