import { defineAsyncScenario, role } from 'petrel'

const LEASE_MS = 1000

/** Holds a Web Lock, and with `steals` takes it from a leader whose heartbeat has stopped. */
function startElector(steals) {
  const elector = { leads: false }
  const lead = () => {
    elector.leads = true
    localStorage.beatAtMs = Date.now()
    return new Promise(() => {})
  }
  const request = (options) => navigator.locks.request('leader', options, lead).catch(() => (elector.leads = false))
  void request({})
  setInterval(() => {
    if (elector.leads) localStorage.beatAtMs = Date.now()
    else if (steals && Date.now() - localStorage.beatAtMs > LEASE_MS) void request({ steal: true })
  }, LEASE_MS / 4)
  return elector
}

const election = (name, steals) =>
  defineAsyncScenario({
    name,
    roles: { tab: role({ browser: 'default', count: 3, start: () => startElector(steals) }) },
    always: { 'one tab leads': ({ tab }) => tab.filter(({ leads }) => leads).length <= 1 },
  })

export default { scenarios: [election('waits', false), election('steals', true)] }
