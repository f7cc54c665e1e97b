/** The front end of all three roles. A real page gets its token from a login, and its card from the payment provider. */
export const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Delivery</title>
<link rel="icon" href="data:,">
<style>
  body { font: 1rem/1.5 system-ui; max-width: 30rem; margin: 1rem auto; padding: 0 1rem }
  h1, dt { text-transform: capitalize }
  dl { display: grid; grid-template-columns: 7rem 1fr }
  dt { color: #555 }
  img { max-width: 100% }
  #problem { color: #b00020 }
</style>
<h1 id="title"></h1>
<form id="place" hidden>
  <p><label>Dish <select name="dish"><option>pizza<option>ramen</select></label>
  <label>Card <select name="card"><option>visa<option>expired</select></label>
  <p><label>Address <input name="address" maxlength="200" required></label> <button>Order</button>
</form>
<ul id="orders"></ul>
<dl id="facts"></dl>
<p id="actions"></p>
<p id="problem" role="alert"></p>
<script type="module">
  const { token, role = 'customer' } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)));
  const LISTS = { customer: '/orders', restaurant: '/kitchen', courier: '/jobs' };
  const authorization = 'Bearer ' + token;
  const $ = (id) => document.getElementById(id);
  const make = (tag, fields) => Object.assign(document.createElement(tag), fields);
  const complain = (error) => ($('problem').textContent = error.message);
  const act = (work) => (event) => {
    event.preventDefault();
    $('problem').textContent = '';
    work(event).catch(complain);
  };

  async function call(method, path, body) {
    const headers = { authorization, 'content-type': 'application/json' };
    if (method === 'POST') headers['idempotency-key'] = crypto.getRandomValues(new Uint32Array(4)).join('-');
    const response = await fetch(path, { method, headers, body: body && JSON.stringify(body) });
    const answer = await response.json().catch(() => undefined);
    if (!response.ok) throw new Error(answer?.detail ?? response.statusText);
    return answer;
  }

  // EventSource cannot send a token, so this reads the stream itself. It returns when the caller may no longer watch.
  async function watch(path, show, signal) {
    while (!signal?.aborted) {
      try {
        const response = await fetch(path, { headers: { authorization, accept: 'text/event-stream' }, signal });
        if (response.status === 404) return show(undefined);
        if ([401, 403].includes(response.status)) return complain(new Error('The token in the address is not valid for this role.'));
        let unfinished = '';
        for await (const text of response.body.pipeThrough(new TextDecoderStream())) {
          const lines = (unfinished + text).split('\\n');
          unfinished = lines.pop();
          for (const line of lines) if (line.startsWith('data:')) show(JSON.parse(line.slice(5)));
        }
      } catch (error) {
        if (!signal?.aborted) console.warn(error);
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }

  async function deliver(path, file) {
    const { photoId, upload } = await call('POST', path + '/photos', { type: file.type, bytes: file.size });
    if (!upload) throw new Error('The photo cannot be stored now. Try again.');
    await fetch(upload.url, { method: 'PUT', headers: upload.headers, body: file });
    await call('POST', path + '/deliver', { photoId });
  }

  async function showPhoto(path) {
    const { url, headers } = await call('GET', path + '/photo');
    const src = URL.createObjectURL(await (await fetch(url, { headers })).blob());
    $('actions').replaceChildren(make('img', { src, alt: 'The delivery at your door' }));
  }

  function actionsOf(path, status) {
    const button = (name, body = {}) => make('button', { textContent: name, onclick: act(() => call('POST', path + '/' + name, body)) });
    switch (role + ' ' + status) {
      case 'customer paying':
      case 'customer waiting':
        return [button('cancel')];
      case 'customer delivered':
        return [make('button', { textContent: 'show the photo', onclick: act(() => showPhoto(path)) })];
      case 'restaurant waiting':
        return [button('accept', { minutes: 20 }), ' ', button('decline')];
      case 'courier offered':
        return [button('take'), ' ', button('pass')];
      case 'courier on-its-way':
        return ['Deliver with a photo: ', make('input', { type: 'file', accept: 'image/jpeg,image/png', onchange: act(({ target }) => deliver(path, target.files[0])) })];
      default:
        return [];
    }
  }

  // A browser opens only six connections to a host, so the page watches one order at a time.
  let watching;
  function open(orderId) {
    const path = '/orders/' + orderId;
    let shownStatus;
    watching?.abort();
    watching = new AbortController();
    watch(path, (order = { status: 'no longer yours' }) => {
      $('facts').replaceChildren(...Object.entries(order).flatMap(([name, value]) => [
        make('dt', { textContent: name === 'isRefunded' ? 'refunded' : name }),
        make('dd', { textContent: name === 'position' ? value.lat + ', ' + value.lng : value }),
      ]));
      if (order.status !== shownStatus) $('actions').replaceChildren(...actionsOf(path, order.status));
      shownStatus = order.status;
    }, watching.signal);
  }

  $('title').textContent = role;
  $('place').hidden = role !== 'customer';
  $('place').onsubmit = act(({ target }) => call('POST', '/orders', Object.fromEntries(new FormData(target))));

  let known = new Set();
  watch(LISTS[role] + '?sort=-placedAt&limit=10', ({ items }) => {
    $('orders').replaceChildren(...items.map(({ orderId, dish, status }) => {
      const item = make('li');
      item.append(make('button', { textContent: dish + ': ' + status, onclick: () => open(orderId) }));
      return item;
    }));
    const added = items.find(({ orderId }) => !known.has(orderId));
    if (added) open(added.orderId);
    known = new Set(items.map(({ orderId }) => orderId));
  });

  const report = ({ coords }) => call('PUT', '/position', { lat: coords.latitude, lng: coords.longitude }).catch(complain);
  if (role === 'courier') setInterval(() => navigator.geolocation.getCurrentPosition(report, complain), 3000);
</script>
`;
