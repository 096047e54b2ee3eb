// Moves the end of an event with its start while the form is open. Without this script, the server does it on saving.
'use strict';

(() => {
  const { from, to, 'from-was': was } = document.getElementById('from').form.elements;
  let start = from.valueAsNumber;

  // The server then takes the end as it is sent.
  was.value = '';
  from.addEventListener('change', () => {
    const length = to.valueAsNumber - start;
    if (Number.isNaN(from.valueAsNumber)) return;
    start = from.valueAsNumber;
    if (length >= 0) to.valueAsNumber = start + length;
  });
})();
