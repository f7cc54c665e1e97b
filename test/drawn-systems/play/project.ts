import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Design, Edition } from '../design/design.ts';
import { printSystem, type PrintedSystem } from '../print/print-system.ts';
import type { PrintOptions } from '../print/printer.ts';

/** Printed systems are beneath the repository, so that they can import `tradewind`. */
export const DRAWN_FOLDER = path.resolve(import.meta.dirname, '../../../.cache/drawn');

export type Project = Partial<Record<Edition, PrintedSystem & { file: string }>> & Disposable;

/** Prints each edition of a design into a temporary folder. */
export function writeProject(design: Design, settings: Omit<PrintOptions, 'edition'>): Project {
  const editions: Edition[] = design.release ? ['old', 'new'] : ['old'];
  const printed = editions.map((edition) => ({ edition, ...printSystem(design, { ...settings, edition }) }));
  mkdirSync(DRAWN_FOLDER, { recursive: true });
  const folder = mkdtempSync(path.join(DRAWN_FOLDER, 'run-'));
  const project: Project = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  for (const { edition, ...system } of printed) {
    const file = path.join(folder, edition, 'system.ts');
    mkdirSync(path.dirname(file));
    writeFileSync(file, system.source);
    project[edition] = { ...system, file };
  }
  return project;
}
