/** An operation to write as two EDN events. By default it completes as `ok` with the value that it was invoked with. */
export type Call = readonly [process: number, f: string, asked: string, answer?: string, type?: string]

/** For each model, a valid and an invalid history in Jepsen's vocabulary. */
export const CASES: readonly (readonly [model: string, good: readonly Call[], bad: readonly Call[]])[] = [
  [
    'register',
    [
      [0, 'write', '1'],
      [1, 'read', 'nil', '1'],
    ],
    [
      [0, 'write', '1'],
      [1, 'read', 'nil', '2'],
    ],
  ],
  [
    'cas-register',
    [
      [0, 'write', '1'],
      [1, 'cas', '[1 2]'],
      [0, 'read', 'nil', '2'],
    ],
    [
      [0, 'write', '1'],
      [1, 'cas', '[3 2]'],
    ],
  ],
  [
    'kv',
    [
      [0, 'put', '["x" "a"]'],
      [0, 'append', '["x" "b"]'],
      [1, 'get', '["x" nil]', '["x" "ab"]'],
    ],
    [
      [0, 'put', '["x" "a"]'],
      [1, 'get', '["x" nil]', '["x" nil]'],
    ],
  ],
  [
    'dictionary',
    [
      [0, 'write', '[1 :a]'],
      [1, 'read', '[1 nil]', '[1 :a]'],
    ],
    [
      [0, 'write', '[1 :a]'],
      [1, 'read', '[1 nil]', '[1 :b]'],
    ],
  ],
  [
    'found-dictionary',
    [
      [0, 'set', '[1 "a"]', '[1 nil]'],
      [1, 'get', '[1 nil]', '[1 "a"]'],
    ],
    [
      [0, 'set', '[1 "a"]', '[1 nil]'],
      [1, 'set', '[1 "b"]', '[1 nil]'],
    ],
  ],
  [
    'set',
    [
      [0, 'add', '1'],
      [1, 'read', 'nil', '#{1}'],
    ],
    [
      [0, 'add', '1'],
      [1, 'read', 'nil', '[]'],
    ],
  ],
  [
    'queue',
    [
      [0, 'enqueue', '1'],
      [0, 'enqueue', '2'],
      [1, 'dequeue', 'nil', '1'],
    ],
    [
      [0, 'enqueue', '1'],
      [0, 'enqueue', '2'],
      [1, 'dequeue', 'nil', '2'],
    ],
  ],
  [
    'stack',
    [
      [0, 'push', '1'],
      [0, 'push', '2'],
      [1, 'pop', 'nil', '2'],
    ],
    [
      [0, 'push', '1'],
      [0, 'push', '2'],
      [1, 'pop', 'nil', '1'],
    ],
  ],
  [
    'counter',
    [
      [0, 'add', '3'],
      [0, 'increment', 'nil'],
      [1, 'read', 'nil', '4'],
    ],
    [
      [0, 'add', '3'],
      [1, 'read', 'nil', '4'],
    ],
  ],
  [
    'lock',
    [
      [0, 'acquire', 'nil'],
      [0, 'release', 'nil'],
      [1, 'acquire', 'nil'],
    ],
    [
      [0, 'acquire', 'nil'],
      [1, 'acquire', 'nil'],
    ],
  ],
  [
    'list-append',
    [
      [0, 'txn', '[[:append 5 1]]'],
      [1, 'txn', '[[:r 5 nil]]', '[[:r 5 [1]]]'],
    ],
    [
      [0, 'txn', '[[:append 5 1]]'],
      [1, 'txn', '[[:r 5 nil]]', '[[:r 5 [1 2]]]'],
    ],
  ],
  [
    'rw-register',
    [
      [0, 'txn', '[[:w :x 1]]'],
      [1, 'txn', '[[:r :x nil]]', '[[:r :x 1]]'],
    ],
    [
      [0, 'txn', '[[:w :x 1]]'],
      [1, 'txn', '[[:r :x nil]]', '[[:r :x 2]]'],
    ],
  ],
  [
    'bank',
    [
      [0, 'read', 'nil', '{0 10, 1 0}'],
      [0, 'transfer', '{:from 0, :to 1, :amount 4}'],
      [1, 'read', 'nil', '{0 6, 1 4}'],
    ],
    [
      [0, 'read', 'nil', '{0 10, 1 0}'],
      [1, 'read', 'nil', '{0 6, 1 5}'],
    ],
  ],
  [
    'counter-bounds',
    [
      [0, 'add', '2'],
      [0, 'dec', 'nil'],
      [1, 'read', 'nil', '1'],
    ],
    [
      [0, 'add', '2'],
      [1, 'read', 'nil', '3'],
    ],
  ],
  [
    'exactly-once',
    [
      [0, 'send', '1'],
      [1, 'receive', 'nil', '1'],
    ],
    [
      [0, 'send', '1'],
      [1, 'receive', 'nil', '[1 1]'],
    ],
  ],
  [
    'monotonic',
    [
      [0, 'read', 'nil', '1'],
      [0, 'read', 'nil', '2'],
    ],
    [
      [0, 'read', 'nil', '2'],
      [0, 'read', 'nil', '1'],
    ],
  ],
  [
    'mutex',
    [
      [0, 'acquire', 'nil', '{:token 1}'],
      [0, 'release', 'nil'],
      [1, 'acquire', 'nil', '{:token 2}'],
    ],
    [
      [0, 'acquire', 'nil', '{:token 2}'],
      [0, 'release', 'nil'],
      [1, 'acquire', 'nil', '{:token 1}'],
    ],
  ],
  [
    'set-full',
    [
      [0, 'add', '1'],
      [1, 'read', 'nil', '#{1}'],
    ],
    [
      [0, 'add', '1'],
      [1, 'read', 'nil', '#{}'],
    ],
  ],
  [
    'multi-register',
    [
      [0, 'txn', '[[:write :x 1] [:w :y 1]]'],
      [1, 'txn', '[[:read :x nil] [:r :y nil]]', '[[:read :x 1] [:r :y 1]]'],
    ],
    [
      [0, 'txn', '[[:write :x 1] [:w :y 1]]'],
      [1, 'txn', '[[:read :x nil] [:r :y nil]]', '[[:read :x 1] [:r :y 0]]'],
    ],
  ],
  [
    'long-fork',
    [
      [0, 'write', '[[:w 0 1]]'],
      [1, 'read', '[[:r 1 nil] [:r 0 nil]]', '[[:r 1 nil] [:r 0 1]]'],
    ],
    [
      [0, 'write', '[[:w 0 1]]', '[[:w 0 1]]', 'info'],
      [1, 'write', '[[:w 1 1]]', '[[:w 1 1]]', 'info'],
      [2, 'read', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 nil] [:r 1 1]]'],
      [3, 'read', '[[:r 1 nil] [:r 0 nil]]', '[[:r 1 nil] [:r 0 1]]'],
    ],
  ],
  [
    'total-queue',
    [
      [0, 'enqueue', '1'],
      [0, 'enqueue', '2'],
      [1, 'drain', 'nil', '[2 1]'],
    ],
    [
      [0, 'enqueue', '1'],
      [1, 'dequeue', 'nil', '7'],
    ],
  ],
  [
    'unique-ids',
    [
      [0, 'generate', 'nil', '1'],
      [1, 'generate', 'nil', '2'],
    ],
    [
      [0, 'generate', 'nil', '1'],
      [1, 'generate', 'nil', '1'],
    ],
  ],
  [
    'convergence',
    [
      [0, 'add', '1'],
      [0, 'read', 'nil', '#{1}'],
      [1, 'read', 'nil', '#{1}'],
    ],
    [
      [0, 'add', '1'],
      [0, 'read', 'nil', '#{1}'],
      [1, 'read', 'nil', '#{}'],
    ],
  ],
]
