// An ordinary test of the case that CASE names, on a real database: its setup, and then each operation once.
await import('../cases/service.mjs')
const { default: spec } = await import(`../cases/${process.env.CASE}.mjs`)

const request = (method) => (path, body, headers) =>
  fetch(`http://127.0.0.1:${process.env.PORT}${path}`, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
const [post, get, put, patch, del] = ['POST', 'GET', 'PUT', 'PATCH', 'DELETE'].map(request)
const make = async (...parameters) => (await post(...parameters)).json()
const { setup, operations } = spec.test({ post, get, put, patch, del, make, read: (run) => run, retry: (run) => run })
const context = await setup?.()
for (const operation of Object.values(operations)) await (operation.run ?? operation)(context)
process.exit()
