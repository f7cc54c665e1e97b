import { aggregate, get, post, Refusal, service } from 'tradewind';
import { decks } from './contracts.ts';

const deck = aggregate(decks, 'deck', {
  id: 'deckId',
  initial: { places: 0, holders: [] as string[] },
  snapshots: 'first',
  decide: {
    Open: ({ deckId, places }) => Array.from({ length: places }, (_, number) => decks.PlaceAdded({ deckId, number })),
    Reserve: (place, { places, holders }) => (holders.length < places ? decks.Reserved(place) : decks.Full(place)),
    Free: (place) => decks.Freed(place),
    Board(place, { holders }) {
      if (!holders.includes(place.ticketId)) throw new Refusal('no-place', 'The ticket has no place on this deck.');
      return decks.Boarded(place);
    },
  },
  evolve: {
    PlaceAdded: (state) => ({ ...state, places: state.places + 1 }),
    Reserved: (state, { ticketId }) => ({ ...state, holders: [...state.holders, ticketId] }),
    Freed: (state, { ticketId }) => ({ ...state, holders: state.holders.filter((each) => each !== ticketId) }),
  },
});

export default service(decks, [
  deck,
  post('/decks', decks.Open),
  post('/decks/{deckId}/boardings', decks.Board),
  get('/decks/{deckId}', deck),
]);
