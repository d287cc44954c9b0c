// Two spellings of a name are the same under the column's collation, so both sign-ups can pass the check.
export default {
  uses: ['mysql'],
  schema: 'CREATE TABLE users (id int PRIMARY KEY, name varchar(20) COLLATE utf8mb4_general_ci)',
  routes: ({ q, fail }) => ({
    'POST /users/:id/:name': async ({ id, name }) => {
      if ((await q('SELECT 1 FROM users WHERE name = ?', name))[0]) fail(409)
      await q('INSERT INTO users VALUES (?, ?)', id, name).catch((error) =>
        error.errno === 1062 ? fail(409) : Promise.reject(error),
      )
    },
  }),
  test: ({ post }) => ({ operations: { lower: () => post('/users/1/ann'), upper: () => post('/users/2/ANN') } }),
}
