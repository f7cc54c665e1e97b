/** A field that leads to the page of an id. */
export function Lookup({ label, at }: { label: string; at(id: string): string }) {
  const go = (event: SubmitEvent) => {
    event.preventDefault();
    const id = String(new FormData(event.currentTarget as HTMLFormElement).get('wanted')).trim();
    if (id !== '') location.hash = at(id);
  };
  return (
    <form class="inline" onSubmit={go}>
      <input name="wanted" type="search" aria-label={label} placeholder={label} required />
      <button>Find</button>
    </form>
  );
}
