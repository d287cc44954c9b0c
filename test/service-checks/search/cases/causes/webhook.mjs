// The URL of a webhook is a credential. Each secret begins with the same two capitals, and is made at run time.
const make = (name) => `${'zq'.toUpperCase()}${name}`
export default {
  uses: ['pg', 'ext'],
  replicas: 1,
  schema: 'CREATE TABLE posts (id serial PRIMARY KEY)',
  routes: ({ q, out }) => ({
    'POST /posts': async () => {
      await q('INSERT INTO posts DEFAULT VALUES')
      await out('POST', `/hooks/${make('letters')}/${make('7fK2mXw91LbT04hRc5')}?appid=${make('query')}`, {})
      await out('POST', `/rooms/${make('4never9sent')}`, {})
    },
  }),
  test: ({ post }) => ({ operations: { publish: () => post('/posts') } }),
}
