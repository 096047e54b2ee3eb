// Leaves the page of a QR code once the code was used or has expired: the server then redirects to the devices.
'use strict';

(async () => {
  for (;;) {
    await new Promise(resume => setTimeout(resume, 2000));
    if (document.hidden) continue;

    // After a network failure, the next round asks again.
    const response = await fetch(location.href, { method: 'HEAD', redirect: 'manual' }).catch(() => null);
    if (response?.type === 'opaqueredirect') return location.reload();
  }
})();
