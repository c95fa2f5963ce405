CREATE TABLE lists (key bigint PRIMARY KEY, elements bigint[] NOT NULL);
CREATE TABLE elements (element bigint NOT NULL);
