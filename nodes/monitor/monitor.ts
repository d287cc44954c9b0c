import { invariant, type Machine, type NodeId } from '../../sim/machine/machine.ts'
import { newRequests } from '../../sim/machine/request.ts'
import {
  awaitLeader,
  beat,
  callElection,
  isCurrent,
  onAnswer,
  onElection,
  onElectionTimer,
  onLeader,
  tellOutdated,
} from './election.ts'
import { healthPart } from './health/health.ts'
import type { MonitorMessage, Tally } from './messages/messages.ts'
import {
  defaultMonitorOptions,
  type Monitor,
  type MonitorOptions,
  type MonitorState,
  type MonitorTimer,
  type Rules,
} from './state/monitor.ts'
import { learn, newIn, readTallies, saveTallies, talliesOf } from './state/tallies.ts'
import { check, endSuspect, mayRevive, onNoAnswer, onOk, onProcessChanged } from './watching.ts'

const RULES: Rules = {
  heedsLeaders: () => true,
  isCurrent,
  tellOutdated,
  awaitLeader,
  endSuspect,
  mayRevive,
  saveTallies,
}

export interface MonitorConfiguration
  extends Pick<MonitorOptions, 'monitors' | 'nodes'>, Partial<Omit<MonitorOptions, 'monitors' | 'nodes'>> {}

/** Creates a monitor. The monitors elect a leader, which restarts nodes that are down. */
export function monitor(
  configuration: MonitorConfiguration,
  overrides: Partial<Rules> = {},
): Machine<MonitorState, MonitorMessage, MonitorTimer> {
  const options: MonitorOptions = { ...defaultMonitorOptions, ...configuration }
  const rules: Rules = { ...RULES, ...overrides }
  const health = healthPart()
  return {
    start: (ctx) => {
      invariant(options.monitors.includes(ctx.self), `${ctx.self} is one of the monitors that it was told of`)
      const state: MonitorState = {
        standing: 'following',
        epoch: 0,
        leader: null,
        watches: new Map(),
        ...readTallies({ options, ctx }),
        pings: newRequests(ctx),
        health: health.start(ctx),
      }
      callElection({ options, rules, state, ctx })
      return state
    },
    onMessage: (state, ctx, from, message) => {
      if (health.isMessage(message) && message.type === 'health/Ping') {
        health.onMessage(state.health, ctx, from, message)
      } else handleMessage({ options, rules, state, ctx }, from, message)
    },
    onTimer: (state, ctx, timer) => {
      const self: Monitor = { options, rules, state, ctx }
      if (timer === 'heartbeat') beat(self)
      else if (timer === 'check') check(self)
      else if (timer === 'election') onElectionTimer(self)
      else onNoAnswer(self, timer)
    },
  }
}

function handleMessage(self: Monitor, from: NodeId, message: MonitorMessage): void {
  if (message.type === 'health/Ok') onOk(self, from, message.message)
  else if (message.type === 'ProcessChanged') onProcessChanged(self, from, message)
  else if (self.options.monitors.includes(from)) handleMonitorMessage(self, from, message)
}

function handleMonitorMessage(self: Monitor, from: NodeId, message: MonitorMessage): void {
  switch (message.type) {
    case 'Election':
      onElection(self, from, message.epoch)
      break
    case 'Answer':
      onAnswer(self, from, message.epoch)
      break
    case 'Coordinator':
      onLeader(self, from, message.epoch)
      break
    case 'Heartbeat':
      if (onLeader(self, from, message.epoch)) syncTallies(self, from, message.tallies)
      break
    case 'Revivals':
      mergeTallies(self, message.tallies)
      break
  }
}

/** Merges the leader's restart counts, and sends back any that it is missing. */
function syncTallies(self: Monitor, leader: NodeId, tallies: readonly Tally[]): void {
  mergeTallies(self, tallies)
  const { state, ctx } = self
  const missing = newIn(talliesOf(tallies), [...state.tallies.values()])
  if (missing.length > 0) ctx.send(leader, { type: 'Revivals', tallies: missing })
}

function mergeTallies(self: Monitor, tallies: readonly Tally[]): void {
  if (learn(self, tallies)) self.rules.saveTallies(self)
}
