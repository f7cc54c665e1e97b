import type { Json } from '@tradewind/evolution/json.ts';
import type { Ended } from '@tradewind/host/launch.ts';
import { endOf } from '../../../test/bed/project.ts';
import { findCommandLine } from '../read/commands.ts';
import { describeShape } from '../read/json-shape.ts';
import type { Facts } from '../surface.ts';
import type { Tree } from '../tree/tree.ts';
import type { RunningPlatform } from './platform.ts';

/** Runs commands with `--json` on a platform, and notes the exit code and the shape of the output of each. */
export class CommandSession {
  readonly facts: Facts = {};
  readonly tree: Tree;
  readonly platform: RunningPlatform;
  readonly #declared: Facts;

  /** @param declared the commands and flags that the tree has */
  constructor(tree: Tree, platform: RunningPlatform, declared: Facts) {
    this.tree = tree;
    this.platform = platform;
    this.#declared = declared;
  }

  /** Whether the tree has a command, or a flag of one: `orders import --dry-run`. */
  has(words: string): boolean {
    return `tradewind ${words}` in this.#declared;
  }

  /**
   * Runs one command, and records its result.
   * @param situation the command, and in parentheses what sets this call apart from others
   * @param rest its arguments, separated by spaces
   * @returns its output; nothing if the tree does not have the command
   */
  async run(situation: string, rest = '', env: Record<string, string> = {}): Promise<string> {
    const [command = ''] = situation.split(' (');
    if (!this.has(command)) return '';
    const args = `${command} ${rest} --json`.split(/ +/);
    const shell = this.tree.with({ DATA: this.platform.folder, ...env });
    const ended = await endOf(shell.launch(findCommandLine(this.tree), ...args));
    this.note(situation, ended);
    return ended.out;
  }

  exitCodeOf(situation: string): Json | undefined {
    return this.facts[`${situation} exit`]?.code;
  }

  /** Notes how a command ended, in place of an earlier call in the same situation. */
  note(situation: string, { code, out }: Ended): void {
    for (const subject of Object.keys(this.facts))
      if (subject.startsWith(`${situation} stdout`)) Reflect.deleteProperty(this.facts, subject);
    this.facts[`${situation} exit`] = { code };
    Object.assign(this.facts, describeShape(`${situation} stdout`, out));
  }
}
