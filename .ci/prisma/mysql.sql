CREATE TABLE Account (id int PRIMARY KEY, balance int NOT NULL);
CREATE TABLE Entry (
  id int PRIMARY KEY AUTO_INCREMENT, accountId int NOT NULL, FOREIGN KEY (accountId) REFERENCES Account (id)
);
CREATE TABLE Sample (
  id varchar(191) PRIMARY KEY, big bigint, `real` double, price decimal(30, 10), flag boolean, text varchar(191),
  moment datetime(3), day date, clock time(3), json json, bytes longblob, colour enum('RED', 'BLUE'), absent text
) CHARACTER SET utf8mb4;
INSERT INTO Account VALUES (1, 100), (2, 100);
