import { openHotelTestBed } from '../hotel/test-bed.ts';
import { openComposeTestBed } from './compose-test-bed.ts';
import { e2eConfig } from './config.ts';
import type { LocalTestBed } from './test-bed.ts';

/**
 * Starts the system that SYSTEM names on compose.
 * @param name prefix for containers and data folder.
 * @param seed decides what clients do
 */
export function openTestBed(name: string, seed?: number): Promise<LocalTestBed> {
  return { shop: openComposeTestBed, hotel: openHotelTestBed }[e2eConfig(process.env).system](name, seed);
}
