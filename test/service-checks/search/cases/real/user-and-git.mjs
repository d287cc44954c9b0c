// A user is stored, then created in another system; an error there leaves the user behind. Fix: delete the user on error.
export default {
  uses: ['mongo', 'ext'],
  schema: [{ createIndexes: 'users', indexes: [{ key: { email: 1 }, name: 'email', unique: true }] }],
  routes: ({ mongo, out, fixed, fail, log }) => ({
    'POST /users': async ({ email }) => {
      await mongo
        .collection('users')
        .insertOne({ email })
        .catch((e) => (e.code === 11000 ? fail(409) : Promise.reject(e)))
      await out('POST', '/user', { name: email }).catch(async (error) => {
        if (fixed) await mongo.collection('users').deleteOne({ email }).catch(log)
        throw error
      })
    },
  }),
  test: ({ post }) => ({ operations: { create: () => post('/users', { email: 'b@x.test' }) } }),
}
