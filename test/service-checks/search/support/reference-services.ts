/** What a check must conclude about the services in `cases`. */

/** The case, a finding of its bug, and the findings of the real bugs that its fix leaves. */
type Bug = [name: string, finding: string, remaining?: string[]]

export const BUGS: Bug[] = [
  ['masked/big-number', 'race: upload || upload'],
  ['masked/idle-column', 'race: topUp || topUp'],
  ['masked/next-slot', 'race: book || book'],
  ['masked/one-time-code', 'race: redeem || redeem'],
  ['masked/random-column', 'race: spend || spend'],
  ['masked/refused-but-done', 'half done: pay'],
  ['masked/refused-writes', 'half done: withdraw'],
  ['masked/schema-partition-view', 'race: sell || sell'],
  ['masked/second-database', 'race: call || call', ['half done: call']],
  ['masked/stale-for-a-day', 'race: reprice || show', ['race: reprice || show']],
  ['masked/trigger-check', 'race: book || close'],
  ['masked/ttl-quota', 'race: send || send'],
  ['masked/wrong-parent', 'race: first || second'],
  ['real/consent', 'race: consent || consent'],
  ['real/find-or-create', 'race: create || create'],
  ['real/not-awaited', 'lost: publish'],
  ['real/order-cleanup', 'half done: create'],
  ['real/periodic-vs-finish', 'race: stop || background'],
  ['real/provision', 'half done: provision', ['race: provision || provision']],
  ['real/save-all-columns', 'race: update || update'],
  ['real/startup-row', 'race: start-up'],
  ['values/extend', 'race: extend || extend'],
  ['values/slot-from-now', 'race: book || book'],
  ['effects/attributes', 'race: update || update'],
  ['effects/enqueue-in-tx', 'race: upload || background'],
  ['effects/hidden-write', 'repeated: deposit'],
  ['effects/put-order', 'race: sync || sync'],
  ['effects/single-use', 'race: reset || reset'],
  ['effects/webhook-order', 'order: event'],
]
export const ON_OTHER_STORES: Bug[] = [
  ['real/bit-list', 'race: revoke || revoke'],
  ['real/user-and-git', 'half done: create', ['half done: create']],
]

/** With the options that its report must offer. */
export const CORRECT: [name: string, offered: string[], isFixed?: boolean][] = [
  ['correct/audit-after', ['ignore']],
  ['correct/best-effort-mail', ['ignore']],
  ['correct/cache-aside', []],
  ['correct/id-kinds', []],
  ['correct/idempotency-key', []],
  ['correct/limiter-session', ['ignore']],
  ['correct/optimistic', []],
  ['correct/order-numbers', []],
  ['correct/outbox', ['atLeastOnce']],
  ['correct/pagination', []],
  ['correct/pagination', ['ignore'], false],
  ['correct/queue-202', []],
  ['correct/reconciler', []],
  ['correct/reconciler', [], false],
  ['correct/saga', ['failureStates', 'compensations']],
  ['correct/serializable', []],
  ['correct/serializable', [], false],
  ['correct/soft-delete', []],
  ['correct/heartbeats', []],
  ['correct/outbox-with-backoff', []],
  ['correct/replica-notes', []],
  ['correct/request-log', []],
  ['values/coins', []],
  ['values/derived', []],
  ['values/jitter', []],
]

/** The cases whose correct version has a difference that only a guess excuses. They pass once it is in `ignore`. */
export const WITH_GUESSES: ReadonlySet<string> = new Set([
  'masked/refused-but-done',
  'effects/enqueue-in-tx',
  'correct/queue-202',
  'correct/outbox-with-backoff',
  'correct/replica-notes',
  'correct/request-log',
])
