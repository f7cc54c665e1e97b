import type { Outline } from '@tradewind/core/parts/outline-types.ts';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Incident } from '../incidents/incident.ts';
import type { PlatformStatus } from '../status.ts';
import type { ConsolePage } from './extension.d.ts';

/** The system's outline and current status, which every page can read. */
export interface Platform {
  system: Outline;
  status: PlatformStatus | undefined;
  /** What is wrong now; undefined until that is known. */
  incidents: Incident[] | undefined;
  ownPages: ConsolePage[];
}

export const PlatformContext = createContext<Platform | undefined>(undefined);

export function usePlatform(): Platform {
  const platform = useContext(PlatformContext);
  if (!platform) throw new Error('A component of the console is used outside of its pages.');
  return platform;
}

/** Returns a style that gives a service the same colour on every page. Anything else, such as the gateway, is teal. */
export function hueOf({ services }: Outline, service: string): string {
  const place = services.findIndex(({ name }) => name === service);
  return `--hue: ${place < 0 ? 175 : ([215, 28, 275, 105, 335, 50, 245, 0][place] ?? (place * 137) % 360)}`;
}
