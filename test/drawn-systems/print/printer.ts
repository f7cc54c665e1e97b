import type { Design, Edition, Part, Verb } from '../design/design.ts';
import { changeIn, factorIn, partNamed } from '../design/lookups.ts';
import { code, isOptions, toSource, type Code, type Options, type Value } from './code.ts';
import { EXTRAS } from './options.ts';

export interface PrintOptions {
  edition: Edition;
  /** The length of a beat. */
  beatMs: number;
  /** The pattern of a schedule that ticks once in a beat. */
  cron: string;
}

/** The options whose own fields are options too. */
const NESTED = ['limits', 'each', 'retries'];
/** The length of a wait of zero beats. */
const MOMENT_MS = 300;

/** Prints the pieces that all declarations share, and notes which options it has printed. */
export class Printer {
  readonly design: Design;
  readonly settings: PrintOptions;
  /** The declarations and options that were printed, such as `worker` and `worker.limits.atOnce`. */
  readonly used = new Set<string>();
  hasMisspelt = false;

  constructor(design: Design, settings: PrintOptions) {
    this.design = design;
    this.settings = settings;
  }

  /** Prints the options of a declaration, with the design's extras. */
  options(declaration: string, options: Options): Code {
    const extras = (this.design.extras ?? [])
      .filter((name) => name.startsWith(`${declaration}.`))
      .map((name) => [name.slice(declaration.length + 1), EXTRAS[name]] as const)
      .filter(([name]) => options[name] === undefined);
    return code(toSource(this.#note(declaration, { ...options, ...Object.fromEntries(extras) })));
  }

  /** Returns the value of an extra option if the design has it. */
  extra(name: string, value: Value): Value {
    return this.design.extras?.includes(name) ? value : undefined;
  }

  changeOf(item: object | undefined): string | undefined {
    return changeIn(this.design, this.settings.edition, item);
  }

  /** Returns the declared name of a part, and the option that keeps its data if it was renamed. */
  naming(part: Part): { name: string; formerly?: string } {
    return this.changeOf(part) === 'renamed' ? { name: `new${part.name}`, formerly: part.name } : { name: part.name };
  }

  contractOf(part: string): string {
    return toVariable(partNamed(this.design, part).service);
  }

  /** Prints a reference to a message, such as `north.DidStock1`. */
  message(verb: Verb | 'Do' | 'Undo' | 'Count', part: string): string {
    return `${this.contractOf(part)}.${this.nameOf(verb, part)}`;
  }

  /** Returns the name that a message has in this edition. A release renames a part's first command and its event. */
  nameOf(verb: string, part: string): string {
    const isRenamed =
      ['Do', 'Did'].includes(verb) && this.changeOf(partNamed(this.design, part)) === 'renamed-messages';
    return (isRenamed ? 'New' : '') + toFirstName(verb, part);
  }

  toMs(beats: number): number {
    return beats === 0 ? MOMENT_MS : beats * this.settings.beatMs;
  }

  /** The name that the optional number has in this edition. */
  get discount(): string | undefined {
    return this.design.discount && (this.changeOf(this.design.discount) ? 'rebate' : 'discount');
  }

  /** Prints what a fold adds for an event, and the constant or helper that this needs. */
  weight(part: Part & { weighs?: 'constant' | 'helper' }): { expression: string; declaration: string } {
    const factor = factorIn(this.design, this.settings.edition, part);
    const less = this.discount ? ` - (data.${this.discount} ?? 0)` : '';
    if (part.weighs === 'constant')
      return {
        expression: `(data.amount * ${part.name}Factor${less})`,
        declaration: `const ${part.name}Factor = ${factor};`,
      };
    const inline = `(data.amount * ${factor}${less})`;
    return part.weighs === 'helper'
      ? { expression: `${part.name}Weight(data)`, declaration: `const ${part.name}Weight = (data) => ${inline};` }
      : { expression: inline, declaration: '' };
  }

  #note(path: string, options: Options): Options {
    this.used.add(path);
    const given = Object.entries(options).filter(([, value]) => value !== undefined);
    return Object.fromEntries(
      given.map(([name, value]) => {
        const own = `${path}.${name}`;
        this.used.add(own);
        return [name, NESTED.includes(name) && isOptions(value) ? this.#note(own, value) : this.#misspell(own, value)];
      }),
    );
  }

  #misspell(path: string, value: Value): Value {
    const [first, ...others] = [value].flat();
    if (path !== this.design.misspelt || this.hasMisspelt || typeof first !== 'string' || first === 'all') return value;
    this.hasMisspelt = true;
    return Array.isArray(value) ? [`${first}x`, ...others] : `${first}x`;
  }
}

export function toFirstName(verb: string, part: string): string {
  return verb + part.charAt(0).toUpperCase() + part.slice(1);
}

export function toVariable(service: string): string {
  return service.replaceAll('-', '');
}

export function toDuration(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : `${ms}ms`;
}

/** The source of one part, and what its service lists for it. */
export interface Printed {
  source: string;
  listed: string[];
}
