// Replaces the lists of Today with the complete ones as soon as the server has loaded them.
'use strict';

(async () => {
  const link = document.querySelector('#loading a');
  const response = await fetch(link.href, { headers: { Accept: 'text/html' }, redirect: 'manual' }).catch(() => null);

  // After a failure the link stays, and its page gives the reason.
  if (!response?.ok) return;
  const complete = new DOMParser().parseFromString(await response.text(), 'text/html').getElementById('lists');
  const shown = document.getElementById('lists');
  if (complete && !shown.contains(document.activeElement)) shown.replaceWith(complete);
})();
