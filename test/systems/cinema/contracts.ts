import { contract, id, z } from 'tradewind';

const show = z.object({ showId: id });
const ticket = show.extend({ ticketId: id });

export const shows = contract('shows', {
  commands: { Plan: show.extend({ cents: z.int() }) },
  events: { Planned: show.extend({ cents: z.int() }) },
  questions: {
    Price: { question: show, answer: z.object({ cents: z.int() }).optional() },
    IsPlanned: { question: show, answer: z.boolean() },
  },
});

export const tickets = contract('tickets', {
  commands: { Order: ticket },
  events: { Ordered: ticket, Priced: ticket.extend({ cents: z.int().nullable(), isPlanned: z.boolean() }) },
});
