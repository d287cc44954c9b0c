import { postgres } from 'petrel/testing'

const run = new URL('server.mjs', import.meta.url)
const origin = 'http://api:3000'

function post(path, cookie, body) {
  const headers = { 'content-type': 'application/json', origin, cookie }
  return fetch(`${origin}/api/auth/${path}`, { method: 'POST', headers, body: JSON.stringify(body) })
}

async function signUp(name) {
  const response = await post('sign-up/email', '', { name, email: `${name}@example.com`, password: 'for-tests' })
  return response.headers.getSetCookie()[0].split(';')[0]
}

const create = async (...request) => (await (await post(...request)).json()).id

export default {
  services: {
    db: postgres({ migrate: { run, arguments: ['migrate'] } }),
    api: { run, env: { DATABASE_URL: 'postgres://postgres@db/postgres', AUTH_SECRET: 'for-tests'.repeat(4) } },
  },
  async setup() {
    const [first, second] = [await signUp('first'), await signUp('second')]
    const organizationId = await create('organization/create', first, { name: 'team', slug: 'team' })
    const invitation = { organizationId, email: 'second@example.com', role: 'owner' }
    const invitationId = await create('organization/invite-member', first, invitation)
    await post('organization/accept-invitation', second, { invitationId })
    return { first, second, organizationId }
  },
  operations: {
    firstOwnerLeaves: ({ first, organizationId }) => post('organization/leave', first, { organizationId }),
    secondOwnerLeaves: ({ second, organizationId }) => post('organization/leave', second, { organizationId }),
  },
}
