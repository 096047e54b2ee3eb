// The only script of the pages. Every page works without it.
'use strict';

// Preselects the browser's time zone where a form asks for the reader's.
for (const list of document.querySelectorAll('select[data-browser-zone]')) {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  if (list.value === '' && [...list.options].some(option => option.value === zone)) list.value = zone;
}

// Keeps the number on the button of an undo equal to what is ticked.
for (const label of document.querySelectorAll('[data-removing]')) {
  const form = label.closest('form');
  form.addEventListener('change', () => {
    const count = [...form.querySelectorAll('[data-removes]:checked')].reduce((sum, box) => sum + Number(box.dataset.removes), 0);
    label.textContent = count > 0 ? label.dataset.removing.replace('#', count) : label.dataset.keeping;
  });
}

// Shows the link "Something changed" when that is so. It loads no page.
(() => {
  const offer = document.querySelector('.news a');
  if (!offer) return;
  let events = null;
  let isOver = false;
  let retry = null;
  let failures = 0;

  const close = () => {
    clearTimeout(retry);
    events?.close();
    events = null;
  };

  const end = () => {
    isOver = true;
    close();
  };

  // The browser reconnects by itself after a lost connection, but not after a response such as 503 or 429.
  // The pause doubles from 5-10 s to 160-320 s, and is random so that pages do not all return at once.
  const reconnectLater = event => {
    if (event.target.readyState !== EventSource.CLOSED) return;
    close();
    retry = setTimeout(listen, 5000 * 2 ** Math.min(failures++, 5) * (1 + Math.random()));
  };

  // A browser has few connections to one server, so only a page that is looked at takes one.
  const listen = () => {
    close();
    if (isOver || document.hidden) return;
    events = new EventSource(offer.dataset.events);
    events.addEventListener('ready', () => { failures = 0; });
    events.addEventListener('error', reconnectLater);
    events.addEventListener('signed-out', end);
    events.addEventListener('changed', () => {
      end();
      offer.hidden = false;
    });
  };

  // Following the link would lose what was typed or ticked.
  document.addEventListener('input', () => {
    end();
    offer.hidden = true;
  });
  document.addEventListener('submit', event => event.target.method === 'dialog' || end());
  document.addEventListener('visibilitychange', listen);
  listen();
})();
