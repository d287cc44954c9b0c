/** Clients with one ordinary bug each, which only a fault of production shows. Each has a fixed version. */
const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms))
const post = (body, init = {}) =>
  fetch('http://api/items', { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(3000), ...init })
const refuseErrors = (response) => {
  if (!response.ok) throw new Error(`status ${response.status}`)
  return response
}

export function createClients({ defineAsyncScenario, role }) {
  const define = (name, roles, options = {}) => defineAsyncScenario({ name, roles, actions: 8, ...options })
  return {
    ...createItemClients(define, role),
    ...createFeedClients(define, role),
    ...createClientsWithOwnServers(define, role),
  }
}

function createItemClients(define, role) {
  const itemServer = (deduplicates = true) =>
    role({
      start(node) {
        const items = []
        node.serve(async (request) => {
          const added = request.method === 'POST' ? await request.json() : []
          items.push(...added.filter((item) => !deduplicates || !items.includes(item)))
          return Response.json(items)
        })
        return items
      },
      read: (items) => items,
    })

  const withItems = (name, start, options = {}, api = itemServer()) => {
    const app = role({ start, actions: { add: (add, draw) => add(draw.unique()) } })
    return define(name, { api, app }, { exactlyOnce: (items) => items, ...options })
  }

  const outbox = (everyMs, isAccepted) => () => {
    const queue = []
    const flush = async () => {
      const batch = [...queue]
      if (batch.length > 0 && isAccepted(await post(batch).catch(() => undefined))) queue.splice(0, batch.length)
    }
    void (async () => {
      for (;;) await sleep(everyMs).then(flush)
    })()
    return (item) => void queue.push(item)
  }

  return {
    'repeats a batch that it sends every 30 s': (isFixed) =>
      withItems(
        'late-batch',
        outbox(30_000, (response) => response?.ok),
        {},
        itemServer(isFixed),
      ),

    'takes a 502 for success': (isFixed) =>
      withItems(
        'status',
        outbox(200, (response) => (isFixed ? response?.ok : response)),
      ),

    'caches a rejected promise': (isFixed) =>
      withItems('cached-rejection', () => {
        let config
        return async (item) => {
          config ??= fetch('http://api/config', { signal: AbortSignal.timeout(3000) })
            .then(refuseErrors)
            .then((response) => response.json())
          await config.catch((error) => {
            if (isFixed) config = undefined
            throw error
          })
          refuseErrors(await post([item]))
        }
      }),

    'reuses an aborted controller': (isFixed) =>
      withItems('controller', () => {
        const shared = new AbortController()
        return async (item) => {
          const controller = isFixed ? new AbortController() : shared
          const timer = setTimeout(() => controller.abort(), 800)
          refuseErrors(await post([item], { signal: controller.signal }).finally(() => clearTimeout(timer)))
        }
      }),
  }
}

function createFeedClients(define, role) {
  const feedServer = role({
    start(node) {
      const items = []
      const sockets = new Set()
      node.listen((socket) => {
        sockets.add(socket)
        socket.send(JSON.stringify(items))
        socket.on('message', () => socket.send('pong'))
        socket.on('close', () => sockets.delete(socket))
      })
      return { items, sockets }
    },
    actions: {
      publish({ items, sockets }, draw) {
        items.push(draw.unique())
        for (const socket of sockets) socket.send(JSON.stringify(items))
      },
    },
    read: ({ items }) => items,
  })

  const withFeed = (name, flaw, options = {}) => {
    const start = () => {
      const view = { items: [], hasReconnected: false }
      const connect = () => {
        const socket = new WebSocket('ws://feed')
        let messages = 0
        let hasHeard = true
        const heartbeat = setInterval(() => {
          if (!hasHeard && flaw !== 'ignores silence' && socket.onclose !== null) return retry()
          hasHeard = false
          if (socket.readyState === WebSocket.OPEN) socket.send('ping')
        }, 10_000)
        const retry = () => {
          if (flaw !== 'keeps heartbeats') clearInterval(heartbeat)
          socket.onclose = socket.onmessage = null
          socket.close()
          view.hasReconnected = true
          setTimeout(connect, 1000)
        }
        socket.onclose = ({ wasClean }) =>
          wasClean && flaw === 'trusts a clean close' ? clearInterval(heartbeat) : retry()
        socket.onmessage = ({ data }) => {
          hasHeard = true
          const isDeaf = flaw === 'only catches up' && view.hasReconnected && messages++ > 0
          if (data !== 'pong' && !isDeaf) view.items = JSON.parse(data)
        }
      }
      connect()
      return view
    }
    return define(name, { feed: feedServer, reader: role({ start, read: ({ items }) => items }) }, options)
  }

  return {
    'does not reconnect after a clean close': (isFixed) => withFeed('clean-close', isFixed || 'trusts a clean close'),

    'never looks for the answer to a ping': (isFixed) => withFeed('silence', isFixed || 'ignores silence'),

    'gains a heartbeat with each reconnect': (isFixed) => withFeed('heartbeats', isFixed || 'keeps heartbeats'),

    'catches up and is then deaf': (isFixed) => withFeed('deaf', isFixed || 'only catches up'),

    'forgets a socket that is connecting when it goes offline': (isFixed) => {
      const start = () => {
        const view = { items: [], socket: undefined, isStuck: false }
        const connect = () => {
          view.socket = new WebSocket('ws://feed')
          view.socket.onmessage = ({ data }) => (view.items = JSON.parse(data))
          view.socket.onclose = () => setTimeout(connect, 1000)
        }
        addEventListener(
          'offline',
          () => (view.isStuck ||= !isFixed && view.socket.readyState === WebSocket.CONNECTING),
        )
        connect()
        return view
      }
      const tab = role({ browser: 'default', start, read: ({ items }) => items })
      const eventually = { 'the tab is connected': ({ tab: [view] }) => !view.isStuck }
      return define('connecting', { feed: feedServer, tab }, { eventually, faults: { kinds: ['offline'] } })
    },
  }
}

function createClientsWithOwnServers(define, role) {
  return {
    'applies a row before its checkpoint': (isFixed) => {
      const api = role({
        start(node) {
          const rows = []
          node.serve((request) => {
            const after = Number(new URL(request.url).searchParams.get('after'))
            return new Response([...rows.slice(after), `checkpoint ${rows.length} ${'.'.repeat(200)}`, ''].join('\n'))
          })
          return rows
        },
        actions: { add: (rows, draw) => void rows.push(draw.unique()) },
        read: (rows) => rows,
      })
      const follow = async (rows, position) => {
        const pending = isFixed ? [] : rows
        let text = ''
        const response = await fetch(`http://api/rows?after=${position.after}`, { signal: AbortSignal.timeout(3000) })
        for await (const bytes of refuseErrors(response).body) {
          const lines = (text + Buffer.from(bytes)).split('\n')
          text = lines.pop()
          for (const line of lines) {
            const isCheckpoint = line.startsWith('checkpoint')
            if (isCheckpoint && isFixed) rows.push(...pending)
            if (isCheckpoint) position.after = Number(line.split(' ')[1])
            else pending.push(line)
          }
        }
      }
      const start = () => {
        const [rows, position] = [[], { after: 0 }]
        void (async () => {
          for (;;)
            await follow(rows, position).then(
              () => sleep(1000),
              () => sleep(1000),
            )
        })()
        return rows
      }
      return define('torn-write', { api, reader: role({ start, read: (rows) => rows }) })
    },

    'completes a job under a lease of 30 s that has expired': (isFixed) => {
      const api = role({
        start(node) {
          const jobs = []
          node.serve(async (request) => {
            const claim = await request.json()
            const job = jobs.find(({ id, done, untilMs }) =>
              claim ? id === claim.id : !done && untilMs <= performance.now(),
            )
            if (claim && (!isFixed || (job.lease === claim.lease && !job.done))) job.done++
            if (!claim && job) Object.assign(job, { untilMs: performance.now() + 30_000, lease: job.lease + 1 })
            return Response.json(job ?? null)
          })
          return jobs
        },
        actions: { enqueue: (jobs, draw) => void jobs.push({ id: draw.unique(), untilMs: 0, lease: 0, done: 0 }) },
        read: (jobs) => jobs.flatMap(({ id, done }) => Array(done).fill(id)),
      })
      const work = async () => {
        const job = await (await post(null)).json()
        await sleep(job ? 200 : 1000)
        if (job) await post(job)
      }
      const start = () =>
        void (async () => {
          for (;;) await work().catch(() => sleep(1000))
        })()
      return define('leases', { api, worker: role({ count: 2, start }) }, { exactlyOnce: (ids) => ids })
    },

    "orders edits by the browser's clock": (isFixed) => {
      const api = role({
        start(node) {
          const cell = { stamp: 0, isOutOfOrder: false }
          node.serve(async (request) => {
            const edit = await request.json()
            if (edit) cell.isOutOfOrder ||= edit.stamp < edit.basedOn
            if (edit) cell.stamp = Math.max(cell.stamp, edit.stamp)
            return Response.json(cell.stamp)
          })
          return cell
        },
      })
      const edit = async () => {
        const basedOn = await refuseErrors(await post(null)).json()
        await post({ basedOn, stamp: isFixed ? basedOn + 1 : Date.now() })
      }
      const user = (browser) => role({ browser, start: () => ({}), actions: { edit } })
      const always = { 'edits are ordered': ({ api: [cell] }) => !cell?.isOutOfOrder }
      return define('skew', { api, first: user('first'), second: user('second') }, { always })
    },
  }
}
