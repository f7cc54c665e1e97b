import { contract } from '@tradewind/messages/contract.ts';
import { z } from 'zod';
import { view } from '../view.ts';

export const sale = z.object({
  saleId: z.string(),
  buyerId: z.string(),
  hall: z.int().optional(),
  title: z.string(),
  tags: z.array(z.string()),
  cents: z.int(),
  rating: z.number().nullable(),
  soldAt: z.iso.datetime({ offset: true }),
});

export type Sale = z.infer<typeof sale>;

export const till = contract('till', { events: { Sold: sale, Voided: sale.pick({ saleId: true }) } });

/** A test view with every kind of index. */
export const sales = view('sales', {
  from: [till],
  row: sale,
  key: 'saleId',
  by: ['buyerId', 'hall'],
  sort: ['cents', 'rating', 'soldAt', 'title'],
  search: ['title', 'tags'],
  totals: { perBuyer: { by: ['buyerId', 'hall'], sum: ['cents', 'hall'] }, all: { by: [] } },
  on: { Sold: (_, sold) => sold, Voided: () => undefined },
});

export function aSale(saleId: string, more: Partial<Sale> = {}): Sale {
  return {
    saleId,
    buyerId: 'ann',
    title: 'Aida',
    tags: [],
    cents: 100,
    rating: null,
    soldAt: '2026-01-01T00:00:00Z',
    ...more,
  };
}
