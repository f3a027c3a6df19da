"""What people do. A step is a function of the world and the name of a replica."""
