-- Only a superuser may create this extension.
CREATE EXTENSION pageinspect;
CREATE TABLE products (name text PRIMARY KEY);
COPY products FROM stdin;
чай
\.
