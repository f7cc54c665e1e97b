import { drawBars } from '../../balancing/bars.ts';
import { COLOURS, type Picture } from '../../picture.ts';

export interface Panel {
  /** The title of the panel's axis, with the unit. */
  title: string;
  /** Each bar has one value for each turn. */
  bars: { label: string; values: number[]; isMonolith?: boolean }[];
}

/** Draws panels below each other, each with its own scale. A bar is a median, and its line the range of the turns. */
export function barPanels(name: string, alt: string, panels: Panel[]): Picture {
  const color = { condition: { test: 'datum.isMonolith', value: COLOURS.first }, value: COLOURS.ours };
  return { name, alt, chart: { vconcat: panels.map(({ title, bars }) => drawBars(title, bars, color)) } };
}

export function podsLabel(count: number): string {
  return count === 1 ? '1 pod' : `${count} pods`;
}
