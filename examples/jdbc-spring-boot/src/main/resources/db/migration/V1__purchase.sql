CREATE TABLE purchase (id uuid PRIMARY KEY, article text NOT NULL);
