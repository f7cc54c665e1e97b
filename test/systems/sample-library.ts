import type { DeclaredService } from '@tradewind/core/services/service.ts';
import { assembleSystem, type System } from '@tradewind/core/systems/system.ts';
import { aggregate, contract, get, id, post, Refusal, saga, service, system, view, z } from 'tradewind';

const loan = z.object({ bookId: id, loanId: id });

/** Declares a service that lends books, directly or by a saga. Its routes begin with its name. */
export function lender(name: string) {
  const books = contract(name, { commands: { Lend: loan }, events: { Lent: loan } });
  const book = aggregate(books, 'book', {
    id: 'bookId',
    initial: { loanId: null as string | null },
    decide: {
      Lend(data, { loanId }) {
        if (loanId) throw new Refusal('book-out', 'The book is out.');
        return books.Lent(data);
      },
    },
    evolve: { Lent: (_, { loanId }) => ({ loanId }) },
  });
  const lending = saga(books, `${name}-loan`, { input: loan, id: 'loanId' }).step(books.Lend, {
    done: books.Lent,
    mayStay: true,
  });
  const routes = [
    post(`/${name}/lend`, books.Lend),
    post(`/${name}/loans`, lending),
    get(`/${name}/loans/{id}`, lending),
  ];
  return { books, declared: service(books, [book, lending, ...routes]) };
}

/** Declares a service that has only a view of a lender's loans. It parks the loan of a book whose id begins with `torn`. */
export function reporter(name: string, { books }: ReturnType<typeof lender>, viewName = 'loans'): DeclaredService {
  const loans = view(viewName, {
    from: [books],
    row: loan,
    key: 'bookId',
    on: {
      Lent(_, lent) {
        if (lent.bookId.startsWith('torn')) throw new Error('the book is torn');
        return lent;
      },
    },
  });
  return service(contract(name), [loans, get(`/${name}/{bookId}`, loans)]);
}

export function libraryOf(...services: DeclaredService[]): System {
  return assembleSystem(system('library', { services }), services);
}
