import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomically } from '@tradewind/run/os/atomic-write.ts';
import { formatJson, sortKeys, type Json } from '@tradewind/upkeep/evolution/json.ts';
import { serviceRecord, type ServiceRecord } from '@tradewind/upkeep/evolution/record.ts';
import { firstLine, UserError } from '../../terminal.ts';

/**
 * The folder of recorded contracts: `SERVICE.json` for the repository's own services, and `others/SERVICE.json` for
 * copies from elsewhere.
 */
export class RecordFolder {
  readonly path: string;
  readonly own: ServiceRecord[];
  readonly others: ServiceRecord[];

  /**
   * Reads all records in the folder.
   * @throws UserError for a file that is not a record.
   */
  constructor(folder: string) {
    this.path = folder;
    this.own = readRecords(folder);
    const isOwn = (name: string) => this.own.some(({ service }) => service === name);
    this.others = readRecords(path.join(folder, 'others')).filter(({ service }) => !isOwn(service));
  }

  /**
   * Writes a service's record.
   * @returns the file's path, unless it already had that content.
   */
  write(record: ServiceRecord): string[] {
    const text = formatJson(record as Json);
    if (this.own.some((each) => formatJson(each as Json) === text)) return [];
    const file = this.#fileOf(record.service);
    mkdirSync(this.path, { recursive: true });
    writeFileAtomically(file, `${text}\n`, 0o644);
    return [file];
  }

  /**
   * Deletes a service's record.
   * @returns the file's path.
   */
  remove(service: string): string {
    rmSync(this.#fileOf(service));
    return this.#fileOf(service);
  }

  #fileOf(service: string): string {
    return path.join(this.path, `${service}.json`);
  }
}

function readRecords(folder: string): ServiceRecord[] {
  if (!existsSync(folder)) return [];
  const names = readdirSync(folder).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => readRecord(path.join(folder, name)));
}

function readRecord(file: string): ServiceRecord {
  const refuse = (fault: string): never => {
    throw new UserError(`${file} is not a record of contracts that this version of Tradewind reads: ${fault}`);
  };
  let json: Json;
  try {
    json = JSON.parse(readFileSync(file, 'utf8')) as Json;
  } catch (error) {
    return refuse(firstLine(error));
  }
  const { data, error } = serviceRecord.safeParse(sortKeys(json));
  if (!data) return refuse(`${error?.issues[0]?.path.join('.')}: ${error?.issues[0]?.message}`);
  return path.basename(file) === `${data.service}.json`
    ? data
    : refuse(`it is of the service ${JSON.stringify(data.service)}, but has another name`);
}
