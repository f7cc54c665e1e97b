import { logErrors, type Message } from '../port.ts';
import type { LogDatabase } from './database.ts';

/**
 * Markers in a stored body: one separates values, the other stands for the message's key. JSON has no raw control
 * characters, so neither occurs in data. The view `log.records` uses the same two.
 */
const SEPARATOR = '\u0001';
const KEY_MARK = '\u0002';
/** Attributes that have one value, or very few, in all messages of a type. */
const CONSTANT_ATTRIBUTES: ReadonlySet<string> = new Set([
  'specversion',
  'type',
  'source',
  'datacontenttype',
  'authtype',
]);
/** A message longer than this is not split: PostgreSQL compresses it. */
const MAX_SPLIT_LENGTH = 8_000;
/** The longest template. A longer one might not fit into the unique index of `log.templates`. */
const MAX_TEMPLATE_LENGTH = 800;
/** A publisher whose messages are all different stores no more templates than this. */
const MAX_TEMPLATES = 1_000;
/** The tree of templates is cleared at this size, so that messages that are all different cannot fill the memory. */
const MAX_BRANCHES = 10_000;

const STORE_TEMPLATE = {
  name: 'log-store-template',
  text: `
  insert into log.templates as t (template) values ($1)
  on conflict (template) do update set template = t.template returning template_id, hashtext(template)`,
};

/** A row of `log.entries`. Without a template, the body is the whole message. */
export interface Entry {
  templateId: number | null;
  body: string;
}

/** Matches the characters that JSON escapes, or may. */
// eslint-disable-next-line no-control-regex
const ESCAPED = /["\\\u0000-\u001f\ud800-\udfff]/;

/**
 * A node in the tree of templates. Each attribute of a message leads one level further, so that finding its template
 * builds no text.
 */
interface Branch {
  /** The attributes so far, as they stand in a template. */
  attributes: string;
  template?: string;
  /**
   * The child nodes, by the next attribute's name. The inner key is the attribute's value if it is one of
   * `CONSTANT_ATTRIBUTES`, or else whether the value is a string.
   */
  next: Map<string, Map<string | boolean, Branch>>;
}

/** Splits the JSON of messages into a template for PostgreSQL's `format`, which messages of one type share, and a body. */
export class MessageSplitter {
  #root: Branch = { attributes: '', next: new Map() };
  #branches = 0;

  /**
   * The body is the message's key, followed by the values that vary. Where they contain the key, `KEY_MARK` replaces
   * it.
   */
  split({ key, envelope }: Message): { template: string; body: string } {
    if (this.#branches > MAX_BRANCHES) [this.#root, this.#branches] = [{ attributes: '', next: new Map() }, 0];
    let branch = this.#root;
    let values = '';
    for (const [name, value] of Object.entries(envelope)) {
      const isString = typeof value === 'string';
      if (isString && CONSTANT_ATTRIBUTES.has(name)) {
        branch = this.#follow(branch, name, value);
        continue;
      }
      const text = isString ? escapeString(value) : (JSON.stringify(value) as string | undefined);
      if (text === undefined) continue;
      branch = this.#follow(branch, name, isString);
      values += text + SEPARATOR;
    }
    const keyText = escapeString(key);
    return {
      template: (branch.template ??= `{"key":"%s","envelope":{${branch.attributes.slice(1)}}}`),
      body: `${keyText}${SEPARATOR}${keyText === '' ? values : values.replaceAll(keyText, KEY_MARK)}`,
    };
  }

  #follow(from: Branch, name: string, kind: string | boolean): Branch {
    const byKind = from.next.get(name) ?? new Map<string | boolean, Branch>();
    const known = byKind.get(kind);
    if (known) return known;
    const value = typeof kind === 'string' ? escapePercent(JSON.stringify(kind)) : kind ? '"%s"' : '%s';
    const attributes = `${from.attributes},${escapePercent(JSON.stringify(name))}:${value}`;
    const branch: Branch = { attributes, next: new Map() };
    from.next.set(name, byKind.set(kind, branch));
    this.#branches += 1;
    return branch;
  }
}

/** Returns a string as JSON has it between its quotes. */
function escapeString(text: string): string {
  return ESCAPED.test(text) ? JSON.stringify(text).slice(1, -1) : text;
}

function escapePercent(text: string): string {
  return text.includes('%') ? text.replaceAll('%', '%%') : text;
}

/**
 * The templates that this process has stored. None is ever deleted or changed, but a database that was restored from a
 * backup lacks some, and reuses their ids. So each publish has the server check the ids that it uses.
 */
export class TemplateCache {
  readonly #database: LogDatabase;
  readonly #splitter = new MessageSplitter();
  readonly #ids = new Map<string, number>();
  /** The server's hash of each template, by its id. */
  readonly #hashes = new Map<number, number>();

  constructor(database: LogDatabase) {
    this.#database = database;
  }

  /**
   * Makes the rows for messages, and first stores the templates that are new.
   * @throws CodedError `log-unavailable`
   */
  async toEntries(messages: { message: Message; line: string }[]): Promise<Entry[]> {
    const entries: Entry[] = [];
    for (const { message, line } of messages) {
      const split = line.length <= MAX_SPLIT_LENGTH ? this.#splitter.split(message) : undefined;
      const templateId = split && (this.#ids.get(split.template) ?? (await this.#store(split.template)));
      entries.push(split && templateId ? { templateId, body: split.body } : { templateId: null, body: line });
    }
    return entries;
  }

  /** Adds up the hashes of the different templates that these entries use. */
  checksumOf(entries: Entry[]): number {
    const ids = new Set(entries.map(({ templateId }) => templateId ?? 0));
    return [...ids].reduce((sum, id) => sum + (this.#hashes.get(id) ?? 0), 0);
  }

  /** Forgets all templates. @returns the error for the publish, which can be repeated */
  invalidate(): Error {
    this.#ids.clear();
    this.#hashes.clear();
    return logErrors.error('log-unavailable', 'the database of the log went back, and has other templates');
  }

  /** @returns undefined for a template that is beyond the limits */
  async #store(template: string): Promise<number | undefined> {
    if (template.length > MAX_TEMPLATE_LENGTH || this.#ids.size >= MAX_TEMPLATES) return undefined;
    const [row] = await this.#database.rows(STORE_TEMPLATE, [template]);
    const id = Number(row?.[0]);
    // A known id means that the database was restored and has reused it, so the cached ids are no longer valid.
    if (this.#hashes.has(id)) throw this.invalidate();
    this.#ids.set(template, id);
    this.#hashes.set(id, Number(row?.[1]));
    return id;
  }
}
