export interface RequestCounts {
  /**
   * Records a line of counts.
   * @param line the time in epoch ms, and the caller's `balancer_requests_total`, separated by tabs
   */
  read(caller: string, line: string): void;
  /** When a request was last sent to one of the hosts, in epoch ms; 0 if never. */
  readonly lastAt: number;
}

/** Finds out when callers last sent a request to one of some hosts. */
export function createRequestCounts(hosts: string[]): RequestCounts {
  const seen = new Map<string, number>();
  const begun = new Set<string>();
  let lastAt = 0;
  return {
    read(caller, line) {
      const [at, ...lines] = line.trimEnd().split('\t');
      for (const each of lines) {
        const [, endpoint = '', count = ''] = /endpoint="([^"]+)".* (\d+)$/.exec(each) ?? [];
        if (!hosts.includes(new URL(endpoint).hostname)) continue;
        const key = `${caller} ${each.slice(0, each.lastIndexOf(' '))}`;
        if (begun.has(caller) && Number(count) > (seen.get(key) ?? 0)) lastAt = Math.max(lastAt, Number(at));
        seen.set(key, Number(count));
      }
      begun.add(caller);
    },
    get lastAt() {
      return lastAt;
    },
  };
}
