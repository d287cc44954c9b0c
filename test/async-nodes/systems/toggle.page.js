/** A switch that saves itself. Each load takes a new epoch, so that its versions exceed those of earlier loads. */
const hasBug = import.meta.env.VITE_HAS_BUG === 'true'

async function post(path, body) {
  for (;;) {
    try {
      const init = { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(5000) }
      return await (await fetch(path, init)).json()
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 1000))
    }
  }
}

document.body.innerHTML = '<input type="checkbox" disabled>'
const input = document.querySelector('input')
let version = Number(localStorage.getItem('epoch')) + 1000
localStorage.setItem('epoch', version)

let sending = post('/open', version).then((isOn) => Object.assign(input, { checked: isOn, disabled: false }))
input.addEventListener('change', () => {
  const body = { isOn: input.checked, version: hasBug ? undefined : ++version }
  sending = sending.then(() => post('/set', body))
})
