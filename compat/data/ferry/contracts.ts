import { contract, id, versions, z } from 'tradewind';

const deck = z.object({ deckId: id });
export const place = deck.extend({ ticketId: id });
export const order = place.extend({ passenger: id, card: z.string().trim(), bags: z.int().default(1) });

export const decks = contract('decks', {
  commands: { Open: deck.extend({ places: z.int() }), Reserve: place, Free: place, Board: place },
  events: {
    PlaceAdded: versions(deck).next(deck.extend({ number: z.int() }), (old) => ({ ...old, number: 0 })),
    Reserved: place,
    Full: place,
    Freed: place,
    Boarded: place,
  },
});

export const tickets = contract('tickets', {
  commands: { Charge: order, Refund: place },
  events: {
    Ordered: order.omit({ card: true }),
    Used: place,
    Cancelled: place,
    Charged: place.extend({ key: z.string() }),
    Declined: place,
    Refunded: place.extend({ key: z.string() }),
  },
});
