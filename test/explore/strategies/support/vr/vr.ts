// Viewstamped Replication Revisited (Liskov and Cowling, 2012), sections 4 and 5.2, from memory.
// Default: view and log on disk. 'diskless': section 4.3 as published. 'view-on-disk': diskless, but the view is kept.
// 'truncates': section 5.2 as published (a replica that learns of a later view drops its uncommitted entries first).
import { appendRecord, openJournal, protocol, syncJournal, type Context, type Journal, type Machine } from 'petrel'

export type Input = { action: 'append'; key: string; value: string } | { action: 'get'; key: string }
export type Entry = { client: string; id: number; via: string; input: Input }
export type Message =
  | { type: 'request'; id: number; input: Input }
  | { type: 'reply'; id: number; value: string }
  | { type: 'forward'; entry: Entry }
  | { type: 'result'; client: string; id: number; value: string }
  | { type: 'prepare'; view: number; op: number; commit: number; entry: Entry }
  | { type: 'prepareOk'; view: number; op: number }
  | { type: 'commit'; view: number; op: number; commit: number }
  | { type: 'startViewChange'; view: number }
  | { type: 'doViewChange'; view: number; log: Entry[]; lastNormal: number; commit: number }
  | { type: 'startView'; view: number; log: Entry[]; commit: number }
  | { type: 'getState'; view: number }
  | { type: 'recovery'; nonce: number }
  | { type: 'recoveryResponse'; view: number; nonce: number; log: Entry[] | null; commit: number }
type Of<T> = Extract<Message, { type: T }>
type Timer = 'tick' | 'suspect'
type Ctx = Context<Message, Timer>

const datagram = { transport: 'datagram' } as const
export const vrProtocol = protocol<Message>({
  request: { ...datagram, open: true },
  reply: datagram,
  forward: datagram,
  result: datagram,
  prepare: datagram,
  prepareOk: datagram,
  commit: datagram,
  startViewChange: datagram,
  doViewChange: datagram,
  startView: datagram,
  getState: datagram,
  recovery: datagram,
  recoveryResponse: datagram,
})

export type State = {
  journal: Journal
  status: 'normal' | 'view-change' | 'recovering'
  view: number
  lastNormal: number
  log: Entry[]
  commit: number
  values: Record<string, string>
  results: Record<string, { id: number; value: string }>
  acks: Record<string, number>
  starts: string[]
  offers: Record<string, Of<'doViewChange'>>
  nonce: number
  answers: Record<string, Of<'recoveryResponse'>>
}
type Saved = { view: number; lastNormal: number; keep: number; add: Entry[] }

export function replica(
  servers: readonly string[],
  bug: string | undefined,
  scale = 1,
): Machine<State, Message, Timer> {
  const f = (servers.length - 1) >> 1
  const primary = (view: number) => servers[view % servers.length]!
  const forgetful = bug === 'diskless' || bug === 'view-on-disk'
  const others = (ctx: Ctx, message: Message) => {
    for (const to of servers) if (to !== ctx.self) ctx.send(to, message)
  }
  const watch = (ctx: Ctx) => ctx.setTimer('suspect', [150 * scale, 300 * scale])

  function save(s: State, ctx: Ctx, keep: number) {
    if (bug === 'diskless') return
    const record: Saved = { view: s.view, lastNormal: s.lastNormal, keep, add: forgetful ? [] : s.log.slice(keep) }
    appendRecord(s.journal, ctx.disk, record)
    syncJournal(s.journal, ctx.disk)
  }
  function execute(s: State, ctx: Ctx, upTo: number) {
    while (s.commit < Math.min(upTo, s.log.length)) {
      const { client, id, via, input } = s.log[s.commit++]!
      if (input.action === 'append') s.values[input.key] = (s.values[input.key] ?? '') + input.value
      const value = s.values[input.key] ?? ''
      s.results[client] = { id, value }
      if (primary(s.view) === ctx.self) ctx.send(via, { type: 'result', client, id, value })
    }
  }
  function enter(s: State, ctx: Ctx, view: number, log: Entry[], commit: number) {
    Object.assign(s, { status: 'normal', view, lastNormal: view, log: [...log], acks: {}, starts: [], offers: {} })
    save(s, ctx, 0)
    execute(s, ctx, commit)
    watch(ctx)
    if (primary(view) !== ctx.self) ctx.send(primary(view), { type: 'prepareOk', view, op: s.log.length })
  }
  function changeView(s: State, ctx: Ctx, view: number) {
    Object.assign(s, { status: 'view-change', view, starts: [], offers: {} })
    save(s, ctx, s.log.length)
    ctx.note('changes view', { view })
    others(ctx, { type: 'startViewChange', view })
    watch(ctx)
  }
  /** Whether a message of the normal protocol may be handled. Asks for the state if this replica is behind. */
  function current(s: State, ctx: Ctx, view: number) {
    if (view < s.view) return false
    if (view === s.view && s.status === 'normal') {
      watch(ctx)
      return true
    }
    if (bug === 'truncates' && view > s.view) {
      Object.assign(s, { status: 'normal', view, lastNormal: view, log: s.log.slice(0, s.commit) })
      save(s, ctx, s.commit)
    }
    ctx.send(primary(view), { type: 'getState', view })
    return false
  }

  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, 'vr')
      const s: State = {
        journal,
        status: 'normal',
        view: 0,
        lastNormal: 0,
        log: [],
        commit: 0,
        values: {},
        results: {},
        acks: {},
        starts: [],
        offers: {},
        nonce: 0,
        answers: {},
      }
      for (const { view, lastNormal, keep, add } of records as Saved[])
        Object.assign(s, { view, lastNormal, log: [...s.log.slice(0, keep), ...add] })
      if (s.view !== s.lastNormal) s.status = 'view-change'
      if (records.length === 0) {
        if (primary(0) === ctx.self) ctx.note('became leader', { term: 0 })
        appendRecord(journal, ctx.disk, { view: 0, lastNormal: 0, keep: 0, add: [] })
        syncJournal(journal, ctx.disk)
      } else if (forgetful) {
        s.status = 'recovering'
        s.nonce = ctx.random.integer(1, 1e9)
        others(ctx, { type: 'recovery', nonce: s.nonce })
      }
      ctx.setTimer('tick', 50 * scale)
      watch(ctx)
      return s
    },
    onTimer: (s, ctx, timer) => {
      const leads = s.status === 'normal' && primary(s.view) === ctx.self
      if (timer === 'tick') {
        ctx.setTimer('tick', 50 * scale)
        if (s.status === 'recovering') others(ctx, { type: 'recovery', nonce: s.nonce })
        if (s.status === 'view-change') others(ctx, { type: 'startViewChange', view: s.view })
        if (leads) others(ctx, { type: 'commit', view: s.view, op: s.log.length, commit: s.commit })
      } else if (leads || s.status === 'recovering') watch(ctx)
      else changeView(s, ctx, s.view + 1)
    },
    onMessage: (s, ctx, from, m) => {
      if (m.type === 'result') return ctx.send(m.client, { type: 'reply', id: m.id, value: m.value })
      if (s.status === 'recovering') {
        if (m.type !== 'recoveryResponse' || m.nonce !== s.nonce) return
        s.answers[from] = m
        const all = Object.values(s.answers)
        const view = Math.max(...all.map((a) => a.view))
        const best = s.answers[primary(view)]
        if (all.length > f && best?.view === view && best.log && view >= s.view) {
          enter(s, ctx, view, best.log, best.commit)
          ctx.note('recovered', { view })
        }
        return
      }
      const leads = s.status === 'normal' && primary(s.view) === ctx.self
      switch (m.type) {
        case 'request':
          return ctx.send(primary(s.view), {
            type: 'forward',
            entry: { client: from, id: m.id, via: ctx.self, input: m.input },
          })
        case 'forward': {
          if (!leads) return
          const { client, id, via } = m.entry
          const done = s.results[client]
          if (done?.id === id) return ctx.send(via, { type: 'result', client, id, value: done.value })
          if (s.log.some((e) => e.client === client && e.id >= id)) return
          s.log.push(m.entry)
          save(s, ctx, s.log.length - 1)
          return others(ctx, { type: 'prepare', view: s.view, op: s.log.length, commit: s.commit, entry: m.entry })
        }
        case 'prepare':
        case 'commit':
          if (!current(s, ctx, m.view)) return
          if (m.type === 'prepare' && m.op === s.log.length + 1) {
            s.log.push(m.entry)
            save(s, ctx, s.log.length - 1)
          }
          if (m.op > s.log.length) ctx.send(from, { type: 'getState', view: m.view })
          if (s.log.length > m.commit) ctx.send(from, { type: 'prepareOk', view: s.view, op: s.log.length })
          return execute(s, ctx, m.commit)
        case 'prepareOk': {
          if (!leads || m.view !== s.view) return
          s.acks[from] = Math.max(s.acks[from] ?? 0, m.op)
          return execute(s, ctx, Object.values(s.acks).sort((a, b) => b - a)[f - 1] ?? 0)
        }
        case 'startViewChange':
          if (m.view > s.view) changeView(s, ctx, m.view)
          if (m.view !== s.view || s.status !== 'view-change') return
          if (!s.starts.includes(from)) s.starts.push(from)
          if (s.starts.length >= f)
            ctx.send(primary(s.view), {
              type: 'doViewChange',
              view: s.view,
              log: [...s.log],
              lastNormal: s.lastNormal,
              commit: s.commit,
            })
          return
        case 'doViewChange': {
          if (m.view > s.view) changeView(s, ctx, m.view)
          if (m.view !== s.view || s.status !== 'view-change') return
          s.offers[from] = m
          const offers = Object.values(s.offers)
          if (offers.length <= f || !s.offers[ctx.self]) return
          const best = [...offers].sort((a, b) => b.lastNormal - a.lastNormal || b.log.length - a.log.length)[0]!
          enter(s, ctx, s.view, best.log, Math.max(...offers.map((o) => o.commit)))
          ctx.note('became leader', { term: s.view })
          return others(ctx, { type: 'startView', view: s.view, log: [...s.log], commit: s.commit })
        }
        case 'getState':
          if (leads && m.view === s.view)
            ctx.send(from, { type: 'startView', view: s.view, log: [...s.log], commit: s.commit })
          return
        case 'startView':
          if (m.view > s.view || (m.view === s.view && (s.status !== 'normal' || m.log.length > s.log.length)))
            enter(s, ctx, m.view, m.log, m.commit)
          return
        case 'recovery':
          if (s.status === 'normal')
            ctx.send(from, {
              type: 'recoveryResponse',
              view: s.view,
              nonce: m.nonce,
              log: leads ? [...s.log] : null,
              commit: s.commit,
            })
      }
    },
  }
}
