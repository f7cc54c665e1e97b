/**
 * A resumed log is read from this long before its last line, since lines of two streams may be slightly out of order.
 */
const OVERLAP_MS = 2_000;
/** How long lines are remembered. It exceeds the overlap, since `--since-time` takes whole seconds only. */
const KEPT_MS = OVERLAP_MS + 2_000;

/**
 * Tracks the lines read from a pod's log, so that reading can resume after a broken connection. It resumes by time,
 * shortly before the last line. Line numbers would not work, since a kubelet serves only its current log file; lines
 * rotated away during the break are lost.
 */
export class PodLog {
  /** The timestamped lines of the last seconds, and how often each was printed. */
  readonly #told = new Map<string, number>();
  #read = new Map<string, number>();
  #lastMs: number | undefined;
  #fresh = true;

  /**
   * Call this before each read of the log.
   * @returns the options for `kubectl logs`
   */
  nextOptions(): string[] {
    this.#read = new Map();
    if (this.#lastMs === undefined) return ['--timestamps'];
    return ['--timestamps', '--since-time', new Date(this.#lastMs - OVERLAP_MS).toISOString().replace(/\.\d+Z$/, 'Z')];
  }

  /**
   * Filters out repeated lines.
   * @param line as `kubectl logs --timestamps` prints it.
   * @returns its text, or undefined if it was printed before
   */
  unseenText(line: string): string | undefined {
    const ms = parseTimestamp(line);
    // A line without a timestamp continues the previous one.
    if (ms === undefined) return this.#fresh ? line : undefined;
    const times = (this.#read.get(line) ?? 0) + 1;
    this.#read.set(line, times);
    this.#fresh = times > (this.#told.get(line) ?? 0);
    if (!this.#fresh) return undefined;
    this.#told.set(line, times);
    this.#lastMs = ms;
    for (const lines of [this.#told, this.#read]) forgetBefore(lines, ms - KEPT_MS);
    return line.slice(line.indexOf(' ') + 1);
  }
}

function forgetBefore(lines: Map<string, number>, beforeMs: number): void {
  for (const line of lines.keys()) {
    if ((parseTimestamp(line) ?? 0) >= beforeMs) return;
    lines.delete(line);
  }
}

function parseTimestamp(line: string): number | undefined {
  const [stamp] = /^\d{4}-\d\d-\d\dT\S+(?= )/.exec(line) ?? [];
  const ms = Date.parse(stamp ?? '');
  return Number.isNaN(ms) ? undefined : ms;
}
