import path from 'node:path';
import type { System } from '@tradewind/core/systems/system.ts';
import { writeFileAtomically } from '../os/atomic-write.ts';
import { objectivesOf, serviceLevelRules } from './service-levels.ts';

/** A scrape target in the format of Prometheus' file-based service discovery. */
export interface ScrapeTarget {
  /** The target's address, as `host:port`. */
  targets: [string];
  labels: Record<string, string>;
}

const TARGETS = 'scrape-targets.json';
const RULES = 'service-levels.json';
const CONFIG = `# For \`prometheus --config.file\`. A Prometheus of yours can read ${TARGETS} and ${RULES} itself.
global:
  evaluation_interval: 5s
rule_files: [${RULES}]
scrape_configs:
  - job_name: tradewind
    scrape_interval: 5s
    scrape_timeout: 5s
    file_sd_configs:
      - files: [${TARGETS}]
`;

/** Writes the scrape targets and recording rules for Prometheus. The ports change with each start. */
export function writeScrapeTargets(system: System, folder: string, targets: ScrapeTarget[]): void {
  writeFileAtomically(path.join(folder, TARGETS), `${JSON.stringify(targets, null, 2)}\n`, 0o644);
  const groups = [{ name: 'tradewind-service-levels', rules: serviceLevelRules(objectivesOf(system)) }];
  writeFileAtomically(path.join(folder, RULES), `${JSON.stringify({ groups }, null, 2)}\n`, 0o644);
  writeFileAtomically(path.join(folder, 'prometheus.yml'), CONFIG, 0o644);
}
