// Shows errors above the page, and short confirmations below it.

const NOTICE_MILLIS = 6000;

const fault = document.getElementById('fault');
const notice = document.getElementById('notice');
let timer;

export function showFault(error) {
  if (error.name !== 'AbortError') {
    fault.textContent = error.message;
    fault.hidden = false;
  }
}

export function clearFault() {
  fault.hidden = true;
}

export function notify(text) {
  notice.textContent = text;
  clearTimeout(timer);
  timer = setTimeout(() => (notice.textContent = ''), NOTICE_MILLIS);
}
