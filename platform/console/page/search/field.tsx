import { href, SEARCH_PATH } from '../address.ts';

/** The field on top of each page that finds anything by its id. */
export function SearchField() {
  const go = (event: SubmitEvent) => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const id = String(new FormData(form).get('id')).trim();
    if (id === '') return;
    location.hash = href([SEARCH_PATH, id]);
    form.reset();
  };
  return (
    <form role="search" onSubmit={go}>
      <input name="id" type="search" aria-label="Find by id" placeholder="Find a saga, aggregate, row or trace by id" />
    </form>
  );
}
